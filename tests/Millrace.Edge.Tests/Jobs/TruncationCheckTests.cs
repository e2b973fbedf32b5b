using Microsoft.Extensions.DependencyInjection;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Jobs;

/// <summary>Job submission rejects a truncated image, as the interactive endpoint does.</summary>
public sealed class TruncationCheckTests
{
    // The embedded thumbnail has its own end-of-image marker.
    private static readonly byte[] Jpeg =
    [
        0xFF, 0xD8, 0xFF, 0xE1, 0, 6, 0xFF, 0xD8, 0xFF, 0xD9,
        0xFF, 0xC0, 0, 11, 8, 0, 30, 0, 40, 1, 1, 0x11, 0,
        0xFF, 0xDA, 0, 8, 1, 1, 0, 0, 63, 0, 1, 2, 3, 4, 0xFF, 0xD9,
    ];

    private int _conversions;

    [Theory]
    [InlineData("", 422, 1)]
    [InlineData("&on-damage=keep", 202, 0)]
    public async Task Post_TruncatedImage_IsRejectedUnlessDamageIsAllowed(string more, int status, int asked)
    {
        await using var server = await StartAsync(ConversionFailure.Damaged);

        var jpeg = await server.SubmitAsync("?width=20" + more, FakeImages.Body(Jpeg[..^3]));
        var picture = await server.SubmitAsync("?width=20" + more, FakeImages.Body(FakeImages.Png()[..^12]));

        Assert.Equal((status, status), ((int)jpeg.StatusCode, (int)picture.StatusCode));
        Assert.Equal(2 * asked, _conversions);
        if (status == 422) await jpeg.ProblemAsync(422, "damaged");
    }

    [Fact]
    public async Task Post_ImageWithEndMarker_IsAcceptedWithoutKernel()
    {
        await using var server = await StartAsync(ConversionFailure.Damaged);

        var whole = await server.SubmitAsync("?width=20", FakeImages.Body(Jpeg));
        var followed = await server.SubmitAsync("?width=20", FakeImages.Body([.. Jpeg, 1, 2, 3]));

        Assert.Equal((202, 202), ((int)whole.StatusCode, (int)followed.StatusCode));
        Assert.Equal(0, _conversions);
    }

    [Fact]
    public async Task Post_WhenNoKernelIsAvailableToCheck_IsAccepted()
    {
        await using var server = await StartAsync(ConversionFailure.QueueFull);

        var cut = await server.SubmitAsync("?width=20", FakeImages.Body(Jpeg[..^3]));

        Assert.Equal((202, 1), ((int)cut.StatusCode, _conversions));
    }

    private Task<JobServer> StartAsync(ConversionFailure failure) => JobServer.StartAsync(new JobServerParts
    {
        Services = services => services.AddSingleton<IConverter>(new FakeConverter((_, _) =>
        {
            _conversions++;
            return Task.FromResult(ConversionOutcome.From(failure, "The reason."));
        })),
    });
}
