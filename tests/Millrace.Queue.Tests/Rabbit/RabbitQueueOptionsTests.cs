using Millrace.Configuration;
using Millrace.Queue.Rabbit;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class RabbitQueueOptionsTests
{
    private static readonly RabbitQueueOptions Good =
        new() { Nodes = [new Uri("amqp://a:5672"), new Uri("amqps://b")] };

    [Fact]
    public void Validate_WhenDefaultWithNodes_Succeeds()
    {
        Assert.True(new SettingsValidator<RabbitQueueOptions>().Validate(null, Good).Succeeded);
    }

    [Theory]
    [InlineData("http://a", "http://a")]
    [InlineData("amqp://a/vhost", "amqp://a")]
    [InlineData("amqp://user:secret@a", "contains credentials")]
    public void Validate_WhenNodeUriIsInvalid_NamesItWithoutCredentials(string node, string expected)
    {
        var failure = Failure(Good with { Nodes = [new Uri(node)] });

        Assert.Contains(expected, failure, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Validate_WhenSettingIsMissingOrOutOfRange_NamesSetting()
    {
        Assert.Contains("Nodes", Failure(Good with { Nodes = [] }), StringComparison.Ordinal);
        Assert.Contains("Cells", Failure(Good with { Cells = 0 }), StringComparison.Ordinal);
        Assert.Contains("QueuePrefix", Failure(Good with { QueuePrefix = "a b" }), StringComparison.Ordinal);
        Assert.Contains("ClientKeyFile", Failure(Good with { ClientCertificateFile = "a" }), StringComparison.Ordinal);
    }

    private static string Failure(RabbitQueueOptions options) =>
        new SettingsValidator<RabbitQueueOptions>().Validate(null, options).FailureMessage ?? "none";
}
