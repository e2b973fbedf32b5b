using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Postgres
{
    /// <inheritdoc />
    public partial class EdgeStatus : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.CreateTable(
                name: "edge_hours",
                columns: table => new
                {
                    Region = table.Column<string>(type: "text", nullable: false),
                    At = table.Column<long>(type: "bigint", nullable: false),
                    Edge = table.Column<string>(type: "text", nullable: false),
                    Good = table.Column<long>(type: "bigint", nullable: false),
                    Bad = table.Column<long>(type: "bigint", nullable: false),
                    Shed = table.Column<long>(type: "bigint", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_edge_hours", x => new { x.Region, x.At, x.Edge });
                });

            migrationBuilder.CreateTable(
                name: "edge_reports",
                columns: table => new
                {
                    Region = table.Column<string>(type: "text", nullable: false),
                    Edge = table.Column<string>(type: "text", nullable: false),
                    SeenAt = table.Column<long>(type: "bigint", nullable: false),
                    IsFinal = table.Column<bool>(type: "boolean", nullable: false),
                    Report = table.Column<string>(type: "text", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_edge_reports", x => new { x.Region, x.Edge });
                });

            migrationBuilder.CreateTable(
                name: "quarantine_releases",
                columns: table => new
                {
                    Region = table.Column<string>(type: "text", nullable: false),
                    Fingerprint = table.Column<string>(type: "text", nullable: false),
                    LastAt = table.Column<long>(type: "bigint", nullable: false),
                    ExpiresAt = table.Column<long>(type: "bigint", nullable: false),
                    Actor = table.Column<string>(type: "text", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_quarantine_releases", x => new { x.Region, x.Fingerprint });
                });
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable(
                name: "edge_hours");

            migrationBuilder.DropTable(
                name: "edge_reports");

            migrationBuilder.DropTable(
                name: "quarantine_releases");
        }
    }
}
