using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Sqlite
{
    /// <inheritdoc />
    public partial class Regions : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.AddColumn<string>(
                name: "Regions",
                table: "tenants",
                type: "TEXT",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "Region",
                table: "readers",
                type: "TEXT",
                nullable: true);

            migrationBuilder.CreateTable(
                name: "regions",
                columns: table => new
                {
                    Name = table.Column<string>(type: "TEXT", maxLength: 64, nullable: false),
                    CreatedRevision = table.Column<long>(type: "INTEGER", nullable: false),
                    Revision = table.Column<long>(type: "INTEGER", nullable: false),
                    PublicUrl = table.Column<string>(type: "TEXT", nullable: false),
                    StoreEndpoint = table.Column<string>(type: "TEXT", nullable: true),
                    StoreBucket = table.Column<string>(type: "TEXT", nullable: false),
                    StoreSigningRegion = table.Column<string>(type: "TEXT", nullable: true),
                    StoreUsesPathStyle = table.Column<bool>(type: "INTEGER", nullable: false),
                    LedgerEndpoint = table.Column<string>(type: "TEXT", nullable: true),
                    LedgerTable = table.Column<string>(type: "TEXT", nullable: true),
                    LedgerSigningRegion = table.Column<string>(type: "TEXT", nullable: true),
                    CredentialHash = table.Column<byte[]>(type: "BLOB", nullable: true),
                    PreviousCredentialHash = table.Column<byte[]>(type: "BLOB", nullable: true),
                    PreviousCredentialExpiresAt = table.Column<long>(type: "INTEGER", nullable: true),
                    CreatedAt = table.Column<long>(type: "INTEGER", nullable: false),
                    RemovedAt = table.Column<long>(type: "INTEGER", nullable: true)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_regions", x => x.Name);
                });
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable(
                name: "regions");

            migrationBuilder.DropColumn(
                name: "Regions",
                table: "tenants");

            migrationBuilder.DropColumn(
                name: "Region",
                table: "readers");
        }
    }
}
