namespace Millrace.Core.Membership;

/// <summary>Returns whether another process of the region is known to have a different number of queue cells.</summary>
public delegate bool CellsMismatchCheck();
