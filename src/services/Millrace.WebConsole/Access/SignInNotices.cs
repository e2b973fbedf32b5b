using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>
/// The messages that a redirect can show on the sign-in page. A URL contains only a code, so a link cannot inject text.
/// </summary>
internal static class SignInNotices
{
    public const string ProviderFailed = "provider-failed";
    public const string RoleMissing = "role-missing";
    public const string GroupsOmitted = "groups-omitted";

    public static string? GetText(string? code) => code switch
    {
        SiteMap.EndedNotice => "Your session has ended because it expired or its credential is no longer valid.",
        SiteMap.SuspendedNotice => "Your account is suspended. Its data has not been deleted. Contact the operator of "
            + "this service.",
        ProviderFailed => "Single sign-on failed. Try again. The server's log has the reason.",
        RoleMissing => "Your account has no Millrace role, or its token is not valid for Millrace. Ask an owner to "
            + "check your roles and the Management:Oidc settings.",
        GroupsOmitted => "The identity provider did not send your groups, because you are in too many. Ask its "
            + "administrator to assign you an app role, or to send only the groups that are assigned to Millrace.",
        _ => null,
    };
}
