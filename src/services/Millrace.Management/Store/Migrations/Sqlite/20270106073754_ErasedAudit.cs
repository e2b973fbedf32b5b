using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Sqlite
{
    /// <inheritdoc />
    public partial class ErasedAudit : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.Sql(
                """
                DROP TRIGGER audit_keeps;
                CREATE TRIGGER audit_keeps BEFORE UPDATE OF "Revision", "Part", "At", "Actor", "Action", "Subject", "Tenant" ON audit
                BEGIN SELECT RAISE(ABORT, 'the audit is only added to'); END;
                CREATE TRIGGER audit_values BEFORE UPDATE ON audit
                WHEN NEW."Before" IS NOT NULL OR NEW."After" IS NOT NULL
                    OR NOT EXISTS (SELECT 1 FROM tenants WHERE "Id" = OLD."Tenant" AND "IsRemoved")
                BEGIN SELECT RAISE(ABORT, 'the audit is only added to'); END;
                """);
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.Sql(
                """
                DROP TRIGGER audit_values;
                DROP TRIGGER audit_keeps;
                CREATE TRIGGER audit_keeps BEFORE UPDATE ON audit BEGIN SELECT RAISE(ABORT, 'the audit is only added to'); END;
                """);
        }
    }
}
