using System.Text;
using CsCheck;
using Millrace.Fuzz;
using Millrace.Imaging.Tests;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Tests.Queries;

public sealed class QueryFuzzTests
{
    private const string ImageSharp = "width=# height=# width=0.# rmode=pad rmode=boxpad rmode=max rmode=min "
        + "rmode=stretch ranchor=bottomright rxy=0.#,0.# cc=0.#,0.#,0.#,0.# cc=0,0,0.99999,1E-# rcolor=#,#,#,# "
        + "bgcolor=#,#,#,# rsampler=nearest format=png format=ico format=gif quality=# % =";

    private const string Imgix = "w=# h=# w=0.# h=1E-# dpr=0.# dpr=# fit=crop fit=crop fit=fill fit=fillmax fit=min "
        + "fit=scale fit=facearea&facepad=#.# fit=crop&crop=focalpoint&fp-x=0.#&fp-z=# crop=faces crop=top ar=#:# "
        + "min-w=# max-h=# rect=#,0.#,#,# rect=right,middle,#,# pad=# pad-top=# fill=blur fill-color=# bg=# orient=6 "
        + "orient=7 flip=h trim=auto&trim-md=# trim=alpha&trim-pad=# trim=color&trim-color=# auto=format fm=png8 "
        + "fm=gif fm=pjpg q=# lossless=1 chromasub=444 page=# frame=# blur=0.# blur=# face-blur=# sharp=# px=# bri=-# "
        + "con=# sat=-# hue=# mark=b&mark-w=0.# mark=b&mark-h=#&mark-x=# mark=b&mark-scale=#&mark-align=top,center "
        + "mark-pad=# mark-alpha=# dl=# expires=#### w64=# % auto=compress auto=compress,format jpg-progressive=0 "
        + "usm=# usm=0.00# vib=-#.# monochrome=# mask=ellipse mask=ellipse&mask-bg=# rot=# rot=#.# rot=90 rot=180 v=#";

    [Theory]
    [InlineData("imagesharp", ImageSharp, 2_000)]
    [InlineData("imgix", Imgix, 4_000)]
    [InlineData("imagesharp", ImageSharp, 100_000, Traits = ["Length", "long"])]
    [InlineData("imgix", Imgix, 100_000, Traits = ["Length", "long"])]
    public void Parse_WithRandomTarget_KeepsTheInvariants(string dialect, string parameters, int targets) =>
        DialectTesting.FillNumbers(
            DialectTesting.Pick(parameters.Split(' ')).Array[0, 8].Select(query => "/a.jpg?" + string.Join('&', query)))
        .Sample(target => Check(dialect, target), iter: targets, seed: DialectTesting.Seed, threads: 1);

    [Theory]
    [InlineData("imagesharp")]
    [InlineData("imgix")]
    public void Parse_WithFuzzSeedsAndArbitraryText_KeepsTheInvariants(string dialect)
    {
        Assert.All(Corpus.FuzzSeeds(dialect), seed => Check(dialect, Encoding.UTF8.GetString(seed)),
            throwIfEmpty: true);
        Gen.OneOf(Gen.String, Gen.String["/?&=%3A.ws64"]).Select(text => "/" + text)
            .Sample(target => Check(dialect, target), iter: 1_000, seed: DialectTesting.Seed, threads: 1);
    }

    private static void Check(string dialect, string target) =>
        DialectInvariants.Check(UrlDialects.Find(dialect)!, target);
}
