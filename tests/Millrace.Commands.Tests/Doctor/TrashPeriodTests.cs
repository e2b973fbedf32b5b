using System.Text;
using Millrace.Commands.Tests.StoredOriginals;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Doctor;

public sealed class TrashPeriodTests
{
    [Fact]
    public async Task Doctor_NamesTheTenantsWhoseTrashKeepsOneHour()
    {
        await using var service = await Service.StartAsync(["--kernels", "1"]);
        using var brief = new Shop(service.Address, "brief");
        using var patient = new Shop(service.Address, "patient");
        await brief.Originals.Trash.SetKeepAsync(TimeSpan.FromHours(1), Cancel);
        await patient.StoreAsync("a.jpg");

        var (_, output, _) = await MillraceProcess.RunAsync(["doctor", "--data", service.Data.Path]);

        Assert.Matches("POOR trash: .*one hour: brief[.] .*trash keep 7d", Encoding.UTF8.GetString(output));
    }
}
