using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class UrlOptionCatalogueTests
{
    [Fact]
    public void SupportedOptions_HaveArgumentsAndDescription() => Assert.All(
        UrlOptionCatalogue.All.Concat(InfoOptions.All).Where(option => option.IsSupported),
        option => Assert.True(option.Arguments.Length > 0 && option.Description.EndsWith('.'), option.Name));
}
