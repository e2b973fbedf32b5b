using System.Globalization;
using Millrace.Core.Numbers;

namespace Millrace.Core.Tests.Numbers;

public sealed class TypedNumberTests
{
    [Theory]
    [InlineData("9,99", "9.99")]
    [InlineData(" 9.99 ", "9.99")]
    [InlineData("0,500", "0.5")]
    [InlineData(",5", "0.5")]
    [InlineData("-2,5", "-2.5")]
    [InlineData("1234,567", "1234.567")]
    [InlineData("1.234,567", "1234.567")]
    [InlineData("1,234.5", "1234.5")]
    [InlineData("1.000.000", "1000000")]
    [InlineData("10 000", "10000")]
    [InlineData("1\u202F234\u202F567,8", "1234567.8")]
    [InlineData("1\u00A0000,500", "1000.5")]
    [InlineData("1'234.50", "1234.5")]
    [InlineData("5e7", "50000000")]
    [InlineData("2000.0", "2000")]
    public void Parse_WithOneMeaning_ReturnsIt(string text, string expected) =>
        Assert.Equal(decimal.Parse(expected, CultureInfo.InvariantCulture), TypedNumber.Parse(text).Value);

    [Theory]
    [InlineData("1.000")]
    [InlineData("10,000")]
    [InlineData("-999.125")]
    [InlineData("")]
    [InlineData(",")]
    [InlineData("e5")]
    [InlineData("€29")]
    [InlineData("29 EUR")]
    [InlineData("10k")]
    [InlineData("1 5")]
    [InlineData("1.000.5")]
    [InlineData("1,00,000")]
    [InlineData("1.5,000")]
    [InlineData("NaN")]
    [InlineData("1e99")]
    public void Parse_WithTwoMeaningsOrNone_IsAnError(string text) => Assert.False(TypedNumber.Parse(text).IsSuccess);

    [Fact]
    public void Format_IsParsedAsTheSameNumber()
    {
        var random = new Random(119);
        for (var i = 0; i < 2_000; i++)
        {
            var number = new decimal(random.Next(2_000_000), 0, 0, i % 2 == 0, (byte)random.Next(7));

            Assert.Equal(number, TypedNumber.Parse(TypedNumber.Format(number)).Value);
        }
    }
}
