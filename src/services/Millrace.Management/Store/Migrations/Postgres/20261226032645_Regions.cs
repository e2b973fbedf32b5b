using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Postgres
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
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "Region",
                table: "readers",
                type: "text",
                nullable: true);

            migrationBuilder.CreateTable(
                name: "regions",
                columns: table => new
                {
                    Name = table.Column<string>(type: "character varying(64)", maxLength: 64, nullable: false),
                    CreatedRevision = table.Column<long>(type: "bigint", nullable: false),
                    Revision = table.Column<long>(type: "bigint", nullable: false),
                    PublicUrl = table.Column<string>(type: "text", nullable: false),
                    StoreEndpoint = table.Column<string>(type: "text", nullable: true),
                    StoreBucket = table.Column<string>(type: "text", nullable: false),
                    StoreSigningRegion = table.Column<string>(type: "text", nullable: true),
                    StoreUsesPathStyle = table.Column<bool>(type: "boolean", nullable: false),
                    LedgerEndpoint = table.Column<string>(type: "text", nullable: true),
                    LedgerTable = table.Column<string>(type: "text", nullable: true),
                    LedgerSigningRegion = table.Column<string>(type: "text", nullable: true),
                    CredentialHash = table.Column<byte[]>(type: "bytea", nullable: true),
                    PreviousCredentialHash = table.Column<byte[]>(type: "bytea", nullable: true),
                    PreviousCredentialExpiresAt = table.Column<long>(type: "bigint", nullable: true),
                    CreatedAt = table.Column<long>(type: "bigint", nullable: false),
                    RemovedAt = table.Column<long>(type: "bigint", nullable: true)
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
