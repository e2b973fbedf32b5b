using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace Millrace.Management.Store.Migrations.Postgres
{
    /// <inheritdoc />
    public partial class ErasedAudit : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.Sql(
                """
                DROP TRIGGER audit_keeps ON audit;
                CREATE TRIGGER audit_keeps
                BEFORE UPDATE OF "Revision", "Part", "At", "Actor", "Action", "Subject", "Tenant" OR DELETE OR TRUNCATE ON audit
                FOR EACH STATEMENT EXECUTE FUNCTION audit_keeps();
                CREATE FUNCTION audit_values() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    IF NEW."Before" IS NOT NULL OR NEW."After" IS NOT NULL
                        OR NOT EXISTS (SELECT 1 FROM tenants WHERE "Id" = OLD."Tenant" AND "IsRemoved")
                    THEN RAISE EXCEPTION 'the audit is only added to'; END IF;
                    RETURN NEW;
                END $$;
                CREATE TRIGGER audit_values BEFORE UPDATE ON audit FOR EACH ROW EXECUTE FUNCTION audit_values();
                """);
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.Sql(
                """
                DROP FUNCTION audit_values CASCADE;
                DROP TRIGGER audit_keeps ON audit;
                CREATE TRIGGER audit_keeps BEFORE UPDATE OR DELETE OR TRUNCATE ON audit
                FOR EACH STATEMENT EXECUTE FUNCTION audit_keeps();
                """);
        }
    }
}
