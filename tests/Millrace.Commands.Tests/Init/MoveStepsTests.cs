using System.Runtime.Versioning;

namespace Millrace.Commands.Tests.Init;

/// <summary>Tests the shell commands around <c>millrace move</c>.</summary>
[SupportedOSPlatform("linux")]
public sealed class MoveStepsTests
{
    [Fact]
    public async Task Prepare_StartsNoRole_AndStartRoles_InstallsTheServersSealAfterTheFinalCopy()
    {
        using var admin = new AdminMachine();
        await admin.ExpectAsync("""
            sed -i '2i echo "$*" >>"$(dirname "$0")/../calls"' bin/ssh
            millrace init region --hosts '
              edge=e1,e2 worker=w webhooks=m bill=m queue=q manage=m database=d store=https://store/millrace'
            cp millrace.deb region/
            mkdir -p lib/millrace-manage lib/millrace-bill
            sh region/steps.sh prepare
            cd region && . ./region.env
            if start_roles; then exit 9; fi
            """);
        Assert.Contains("millrace.deb", admin.Read("calls"));
        Assert.DoesNotContain("enable --now", admin.Read("calls"));

        var output = await admin.ExpectAsync("""
            cd region && . ./region.env
            echo token >secrets/owner.token
            mkdir .move && ln -s "$PWD/moved-to-region" .move/marker
            if start_roles; then exit 9; fi
            touch moved-to-region
            echo other | tee ../lib/millrace-manage/seal >../lib/millrace-bill/seal
            if start_roles >/dev/null; then exit 9; fi
            echo other >secrets/seal
            start_roles
            """);

        Assert.Equal(
            ["manage on m", "worker on w", "edge on e1", "edge on e2", "webhooks on m", "bill on m"],
            output.Trim().Replace(" has started", "", StringComparison.Ordinal).Split('\n'));
    }

    [Fact]
    public async Task StartRoles_WithAHostThatIsNotPrepared_NamesItAndStartsNoRole()
    {
        using var admin = new AdminMachine();

        var (exitCode, errors) = await admin.RunAsync("""
            sed -i '2i case "$*" in *"root@w command -v millrace"*) exit 1 ;; esac' bin/ssh
            millrace init region --hosts 'edge=e worker=w queue=q manage=m database=d store=https://store/millrace'
            cd region && . ./region.env
            echo token >secrets/owner.token
            mkdir .move && touch .move/marker
            start_roles >../started
            """);

        Assert.Equal(1, exitCode);
        Assert.Contains("w is unreachable or has no millrace; run 'sh steps.sh prepare'", errors);
        Assert.Empty(admin.Read("started"));
    }
}
