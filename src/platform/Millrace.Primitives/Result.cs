using System.Diagnostics.CodeAnalysis;

namespace Millrace.Primitives;

/// <summary>Either a value or an expected error. Both convert to a result implicitly.</summary>
/// <remarks>
/// After a test of <see cref="IsSuccess"/>, the compiler knows which of the two is not null. The default instance has
/// neither, so its properties throw <see cref="InvalidOperationException"/>.
/// </remarks>
public readonly record struct Result<TValue, TError>
    where TValue : notnull
    where TError : class
{
    private readonly TValue? _value;
    private readonly TError? _error;
    private readonly bool _hasValue;

    /// <summary>Creates a success. Needed for an interface, to which C# applies no implicit conversion.</summary>
    public Result(TValue value)
    {
        _value = value ?? throw new ArgumentNullException(nameof(value));
        _hasValue = true;
    }

    public Result(TError error) => _error = error ?? throw new ArgumentNullException(nameof(error));

    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsSuccess => Error is null;

    /// <summary>The value, or null on failure. A struct cannot be null, so reading one from a failure throws.</summary>
    public TValue? Value => IsSuccess || _value is null
        ? _value
        : throw new InvalidOperationException($"The result has no value, because the operation failed: {_error}");

    /// <summary>The error, or null on success.</summary>
    public TError? Error => _hasValue || _error is not null
        ? _error
        : throw new InvalidOperationException("The result is uninitialized. It has neither a value nor an error.");

    public static implicit operator Result<TValue, TError>(TValue value) => new(value);

    public static implicit operator Result<TValue, TError>(TError error) => new(error);

    public override string ToString() => _hasValue ? $"Value: {_value}" : $"Error: {_error}";
}
