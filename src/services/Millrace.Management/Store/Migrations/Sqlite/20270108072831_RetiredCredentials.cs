using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Sqlite;

/// <inheritdoc />
public partial class _20270108072831_RetiredCredentials : Migration
{
    /// <inheritdoc />
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.CreateTable(
            name: "retired_credentials",
            columns: table => new
            {
                Hash = table.Column<byte[]>(type: "BLOB", nullable: false)
            },
            constraints: table =>
            {
                table.PrimaryKey("PK_retired_credentials", x => x.Hash);
            });
    }

    /// <inheritdoc />
    protected override void Down(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.DropTable(
            name: "retired_credentials");
    }
}
