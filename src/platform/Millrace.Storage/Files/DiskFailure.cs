using System.Runtime.InteropServices;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Converts file system errors to <see cref="ObjectStoreException"/>.</summary>
internal static class DiskFailure
{
    /// <summary>Creates an exception for the last failed system call on this thread.</summary>
    /// <param name="what">The attempted operation, including the file or directory name.</param>
    public static ObjectStoreException FromLastError(string what)
    {
        var error = Marshal.GetLastPInvokeError();
        return new(Classify(error), $"Object store error: could not {what}: {Marshal.GetPInvokeErrorMessage(error)}.");
    }

    /// <summary>Wraps an I/O exception, whose <see cref="Exception.HResult"/> is the errno value.</summary>
    public static ObjectStoreException From(IOException exception, string what) =>
        new(Classify(exception.HResult), $"Object store error: could not {what}: {exception.Message}", exception);

    private static ObjectStoreFault Classify(int error) => error switch
    {
        Posix.NoSpace or Posix.NoQuota => ObjectStoreFault.Full,
        Posix.Denied or Posix.NotPermitted or Posix.ReadOnlySystem or Posix.NotDirectory or Posix.Loop =>
            ObjectStoreFault.Refused,
        _ => ObjectStoreFault.Unavailable,
    };
}
