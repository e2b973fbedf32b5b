using Millrace.Core.Buffers;
using Millrace.Edge.Delivery.Owners;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>
/// Remembers recently parsed requests, because verifying a URL, parsing it and computing its cache key would otherwise
/// be the largest cost of a cache hit. A request replaces any other request in its slot. Thread-safe.
/// </summary>
internal sealed class RecentRequests
{
    private const int TextLengthMax = 1024;

    // The approximate size of a parsed request.
    private const int SlotBytes = 2048;

    private static readonly uint SlotCount = (uint)(ProcessMemory.Limit(64L << 20, divisor: 64) / SlotBytes);

    private readonly Slot?[] _slots = new Slot?[SlotCount];

    /// <summary>
    /// Returns the request if it was parsed for the same owner with the same signing policy and URL rules.
    /// </summary>
    public ParsedRequest? Find(OwnerPolicy owner, string target, string accept)
    {
        // The randomized hash is compared first, so the time taken does not reveal the signature of a stored URL.
        var hash = GetHash(owner, target, accept);
        if (_slots[hash % SlotCount] is not { } slot || slot.Hash != hash
            || (slot.Target, slot.Accept) != (target, accept))
        {
            return null;
        }
        var request = slot.Parsed.Request;
        return ParsesIdentically(request.Owner, owner)
            ? slot.Parsed with { Request = request with { Owner = owner } }
            : null;
    }

    public void Add(string target, string accept, ParsedRequest parsed)
    {
        if (target.Length + accept.Length > TextLengthMax) return;
        var hash = GetHash(parsed.Request.Owner, target, accept);
        _slots[hash % SlotCount] = new(hash, target, accept, parsed);
    }

    private static bool ParsesIdentically(OwnerPolicy before, OwnerPolicy now) =>
        before.Caller.Tenant == now.Caller.Tenant && ReferenceEquals(before.Policy, now.Policy);

    private static uint GetHash(OwnerPolicy owner, string target, string accept) =>
        (uint)HashCode.Combine(owner.Caller.Tenant, target, accept);

    private sealed record Slot(uint Hash, string Target, string Accept, ParsedRequest Parsed);
}
