using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Postgres;

/// <inheritdoc />
public partial class _20270108155244_TenantCreationKeys : Migration
{
    /// <inheritdoc />
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.AddColumn<string>(
            name: "CreationKey",
            table: "tenants",
            type: "text",
            nullable: true);

        migrationBuilder.AddColumn<string>(
            name: "CreationRequest",
            table: "tenants",
            type: "text",
            nullable: true);

        migrationBuilder.CreateIndex(
            name: "IX_tenants_CreationKey",
            table: "tenants",
            column: "CreationKey",
            unique: true);
    }

    /// <inheritdoc />
    protected override void Down(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.DropIndex(
            name: "IX_tenants_CreationKey",
            table: "tenants");

        migrationBuilder.DropColumn(
            name: "CreationKey",
            table: "tenants");

        migrationBuilder.DropColumn(
            name: "CreationRequest",
            table: "tenants");
    }
}
