using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>
/// Records the binary decisions of all coefficients. The frame's probabilities are derived from the record, so the
/// image is analyzed only once. If the record fills up, they are derived from the decisions so far.
/// </summary>
internal sealed class TokenRecorder(int columns, int rows, Func<int, IMemoryOwner<ushort>> rent) : IDisposable
{
    public const int Contexts = 4 * Bands * 3;

    // 16 MiB, which is enough for a file of about 700 KB.
    private const int DecisionsMax = 8 << 20;

    private const int Bands = 8;
    private const int ContextStep = 2 * TokenTree.SlotsPerContext;
    private const int TemplateLevelMax = 66;
    private const int TemplateLength = 16;
    private const int MacroblockDecisionsMax = (25 * 16 * TokenTree.DecisionsMax) + (2 * TemplateLength);

    // Each macroblock has a flag per column and per row of blocks that says whether its last block had coefficients.
    private const int Y2Flag = 8;
    private const int Flags = 9;

    // Two templates per level: the full path, and the path after a zero, where the block cannot end. The last element
    // of a template is its length.
    private static readonly Template[] Templates = CreateTemplates();

    private readonly byte[] _above = new byte[columns * Flags];
    private readonly byte[] _left = new byte[Flags];

    // Each decision is twice its slot among all contexts, plus its bit.
    private readonly IMemoryOwner<ushort> _buffer =
        rent((int)Math.Min(DecisionsMax, (long)columns * rows * MacroblockDecisionsMax));

    private (byte[] Probabilities, BoolEncoder Writer)? _output;
    private int _count;

    private enum BlockType { LumaAc, Y2, Chroma, Luma }

    private static ReadOnlySpan<byte> BandOfPosition => [0, 1, 2, 3, 6, 4, 5, 6, 6, 6, 6, 6, 6, 6, 6, 7, 0];

    /// <summary>Records a macroblock. Returns true if it has no coefficients, in which case it is skipped.</summary>
    /// <param name="y2">The Y2 block, or empty if the subblocks have their own DC coefficients.</param>
    public bool AddMacroblock(int column, ReadOnlySpan<Levels> y2, Levels[] luma, Levels[] chroma)
    {
        var (left, above) = (_left, _above.AsMemory(column * Flags, Flags));
        if (column == 0) Array.Clear(left);
        if (IsEmpty(luma) && IsEmpty(chroma) && IsEmpty(y2))
        {
            var cleared = Y2Flag + y2.Length;
            above.Span[..cleared].Clear();
            Array.Clear(left, 0, cleared);
            return true;
        }
        if (_count + MacroblockDecisionsMax > _buffer.Memory.Length) Flush();
        if (!y2.IsEmpty) AddBlocks(BlockType.Y2, y2, above.Span.Slice(Y2Flag, 1), left.AsSpan(Y2Flag, 1));
        AddBlocks(y2.IsEmpty ? BlockType.Luma : BlockType.LumaAc, luma, above.Span[..4], left.AsSpan(0, 4));
        AddBlocks(BlockType.Chroma, chroma.AsSpan(0, 4), above.Span[4..6], left.AsSpan(4, 2));
        AddBlocks(BlockType.Chroma, chroma.AsSpan(4), above.Span[6..8], left.AsSpan(6, 2));
        return false;
    }

    /// <summary>Encodes the recorded decisions. Returns their probabilities, and the partition so far.</summary>
    public (byte[] Probabilities, BoolEncoder Writer) Flush()
    {
        var decisions = _buffer.Memory.Span[.._count];
        var output = _output ??= (FirstPartition.ChooseProbabilities(decisions), new(_count / 8));
        output.Writer.Write(decisions, output.Probabilities);
        _count = 0;
        return output;
    }

    public void Dispose() => _buffer.Dispose();

    private static bool IsEmpty(ReadOnlySpan<Levels> blocks) =>
        !MemoryMarshal.Cast<Levels, long>(blocks).ContainsAnyExcept(0);

    private void AddBlocks(BlockType type, ReadOnlySpan<Levels> blocks, Span<byte> above, Span<byte> left)
    {
        var (first, next) = (type == BlockType.LumaAc ? 1 : 0, 0);
        var decisions = _buffer.Memory.Span;
        foreach (ref var leftFlag in left)
        {
            foreach (ref var aboveFlag in above)
            {
                var end = 32 - BitOperations.LeadingZeroCount(blocks[next].NonZero);
                var levels = MemoryMarshal.Cast<Levels, short>(blocks.Slice(next++, 1));
                AddBlock(decisions, (int)type * Bands * 3, leftFlag + aboveFlag, levels[..end], first);
                leftFlag = aboveFlag = end > 0 ? (byte)1 : (byte)0;
            }
        }
    }

    // Levels are unpredictable, so each is recorded by copying a template instead of by walking the tree.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddBlock(
        Span<ushort> decisions, int firstContext, int context, ReadOnlySpan<short> levels, int position)
    {
        var (templates, count, afterZero) = (Templates, _count, 0);
        for (; position < levels.Length; position++)
        {
            int level = levels[position];
            var offset = (firstContext + (3 * BandOfPosition[position]) + context) * ContextStep;
            var index = level + TemplateLevelMax;
            if ((uint)index > 2 * TemplateLevelMax)
            {
                count += WriteLarge(level, offset, afterZero, decisions[count..]);
                (context, afterZero) = (2, 0);
                continue;
            }
            ref readonly var template = ref templates[(2 * index) + afterZero];
            (Vector256.Create<ushort>(template) + Vector256.Create((ushort)offset))
                .CopyTo(decisions.Slice(count, TemplateLength));
            count += template[TemplateLength - 1];
            // Both templates have the context. Reading the first one does not have to wait for the previous level.
            context = templates[2 * index][TemplateLength - 2];
            afterZero = 1 >> context;
        }
        if (position < 16)
            decisions[count++] = (ushort)((firstContext + (3 * BandOfPosition[position]) + context) * ContextStep);
        _count = count;
    }

    private static int WriteLarge(int level, int offset, int skipped, Span<ushort> target)
    {
        Span<ushort> path = stackalloc ushort[TokenTree.DecisionsMax];
        var count = TokenTree.Write(level, path) - skipped;
        for (var i = 0; i < count; i++) target[i] = (ushort)(path[i + skipped] + offset);
        return count;
    }

    private static Template[] CreateTemplates()
    {
        var templates = new Template[2 * ((2 * TemplateLevelMax) + 1)];
        for (var index = 0; index < templates.Length; index++)
        {
            Span<ushort> template = templates[index];
            var level = (index / 2) - TemplateLevelMax;
            template[^1] = (ushort)WriteLarge(level, 0, index % 2, template);
            template[^2] = (ushort)Math.Min(Math.Abs(level), 2);
        }
        return templates;
    }

    [InlineArray(TemplateLength)]
    private struct Template
    {
        private ushort _first;
    }
}
