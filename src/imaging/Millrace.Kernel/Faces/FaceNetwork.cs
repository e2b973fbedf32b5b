using System.Runtime.InteropServices;

namespace Millrace.Kernel.Faces;

/// <summary>
/// Runs the BlazeFace model from its TensorFlow Lite file, which packaging/face-model pins by its hash. Only the
/// operations and options of that file are implemented. The network is convolutional, so it accepts any image size.
/// </summary>
/// <remarks>
/// Each convolution includes the depthwise filter before it and the addition and ReLU after it, and works on a few rows
/// at a time. As separate passes over memory, these operations take about twice as long.
/// </remarks>
internal sealed class FaceNetwork
{
    /// <summary>The dimensions of the input must be multiples of this number.</summary>
    public const int SideStep = 32;

    private const string Resource = "face-model";

    private static readonly Lazy<FaceNetwork> Loaded = new(() => new(ReadModel()));

    private readonly FlatTable[] _tensors;
    private readonly FlatTable[] _buffers;
    private readonly int _input;
    private readonly int[] _outputs;
    private readonly List<Step> _steps = [];

    // Maps the result of an operation that has no step of its own to the tensor that replaces it.
    private readonly Dictionary<int, int> _aliases = [];

    // By result: the convolutions, and the depthwise filters with their inputs.
    private readonly Dictionary<int, Convolution> _convolutions = [];
    private readonly Dictionary<int, (int Input, DepthwiseFilter Filter)> _filters = [];

    // The numbers are the field indices of the TensorFlow Lite schema.
    private FaceNetwork(byte[] file)
    {
        var model = FlatTable.GetRoot(file);
        var (codes, graph) = (model.GetTables(1), model.GetTables(2)[0]);
        (_tensors, _buffers, _input) = (graph.GetTables(0), model.GetTables(4), graph.GetIntegers(1)[0]);
        foreach (var operation in graph.GetTables(3))
        {
            var kind = (Operation)codes[operation.GetInteger(0)].GetByte(0);
            var (inputs, output) = (Resolve(operation.GetIntegers(1)), operation.GetIntegers(2)[0]);
            if (Fuse(kind, inputs) is { } replacement) _aliases[output] = replacement;
            else Compile(kind, operation, inputs, output);
        }
        _outputs = Resolve(graph.GetIntegers(2));
    }

    private enum Operation
    {
        Add = 0,
        Convolution = 3,
        DepthwiseConvolution = 4,
        Dequantize = 6,
        MaxPool = 17,
        Relu = 19,
        Reshape = 22,
        ResizeBilinear = 23,
        Pad = 34,
    }

    /// <summary>Whether the kernel was built with the model.</summary>
    public static bool IsInstalled => typeof(FaceNetwork).Assembly.GetManifestResourceNames().Contains(Resource);

    /// <summary>The network, which is read on first use.</summary>
    public static FaceNetwork Instance => Loaded.Value;

    /// <summary>Returns the boxes and the scores, with one pixel for every 4 × 4 pixels of the input.</summary>
    /// <param name="input">RGB values from -1 to 1. This method disposes the tensor.</param>
    public (Tensor Boxes, Tensor Scores) Run(Tensor input)
    {
        var values = new Dictionary<int, Tensor> { [_input] = input };
        var uses = _steps.SelectMany(step => step.Inputs).CountBy(index => index).ToDictionary();
        foreach (var step in _steps)
        {
            values[step.Output] = step.Run(step.Inputs.ConvertAll(index => values[index]));
            foreach (var index in step.Inputs)
            {
                if (--uses[index] == 0 && values[index] != values[step.Output]) values[index].Dispose();
            }
        }
        return (values[_outputs[0]], values[_outputs[1]]);
    }

    private static byte[] ReadModel()
    {
        using var resource = typeof(FaceNetwork).Assembly.GetManifestResourceStream(Resource)!;
        var file = new byte[resource.Length];
        resource.ReadExactly(file);
        return file;
    }

    // Makes an operation part of an earlier convolution, and returns the tensor that replaces its result, or null. In
    // this model, no other operation needs the unchanged result of such a convolution. Only residuals are padded, and
    // nothing needs a residual after its addition.
    private int? Fuse(Operation kind, int[] inputs)
    {
        switch (kind)
        {
            case Operation.Dequantize or Operation.Reshape or Operation.Pad:
                return inputs[0];
            case Operation.Relu:
                _convolutions[inputs[0]].IsRectified = true;
                return inputs[0];
            case Operation.Add when _convolutions.ContainsKey(inputs[1]):
                _steps.Single(step => step.Output == inputs[1]).Inputs.Add(inputs[0]);
                return inputs[1];
            default:
                return null;
        }
    }

    private void Compile(Operation kind, FlatTable operation, int[] inputs, int output)
    {
        if (kind == Operation.DepthwiseConvolution)
        {
            _filters[output] = (inputs[0], new(GetValues(inputs[1]), GetValues(inputs[2]), GetStride(operation)));
            return;
        }
        _steps.Add(kind switch
        {
            Operation.Add => new([.. inputs], output, tensors => Layers.Add(tensors[0], tensors[1])),
            Operation.MaxPool => new([inputs[0]], output, tensors => Layers.Pool(tensors[0])),
            Operation.ResizeBilinear => new([inputs[0]], output, tensors => Layers.Enlarge(tensors[0])),
            Operation.Convolution => CompileConvolution(operation, inputs, output),
            _ => throw new InvalidDataException($"The face model uses the unsupported operation {kind}."),
        });
    }

    private Step CompileConvolution(FlatTable operation, int[] inputs, int output)
    {
        var (input, filter) = _filters.TryGetValue(inputs[0], out var before) ? before : (inputs[0], null);
        var convolution = _convolutions[output] =
            new(GetValues(inputs[1]), GetShape(inputs[1]), GetValues(inputs[2]), GetStride(operation))
            {
                Filter = filter,
            };
        return new([input], output, tensors => convolution.Apply(tensors[0], tensors.ElementAtOrDefault(1)));
    }

    private static int GetStride(FlatTable convolution) => convolution.GetTable(4).GetInteger(1);

    private int[] Resolve(int[] tensors) => Array.ConvertAll(tensors, each => _aliases.GetValueOrDefault(each, each));

    private int[] GetShape(int tensor) => _tensors[tensor].GetIntegers(0);

    private float[] GetValues(int tensor) => Array.ConvertAll(
        MemoryMarshal.Cast<byte, Half>(_buffers[_tensors[tensor].GetInteger(2)].GetBytes(0).Span).ToArray(),
        value => (float)value);

    private sealed record Step(List<int> Inputs, int Output, Func<List<Tensor>, Tensor> Run);
}
