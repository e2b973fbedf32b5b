using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Design;

namespace Millrace.Management.Store;

/// <summary>The SQLite database, for a single process.</summary>
internal sealed class SqliteDb(DbContextOptions<SqliteDb> options) : ManagementDb(options);

/// <summary>The PostgreSQL database, for any number of replicas.</summary>
internal sealed class PostgresDb(DbContextOptions<PostgresDb> options) : ManagementDb(options);

/// <summary>The design-time factory for generating SQLite migrations. Never connects.</summary>
internal sealed class SqliteDesignTimeFactory : IDesignTimeDbContextFactory<SqliteDb>
{
    public SqliteDb CreateDbContext(string[] args) =>
        new(new DbContextOptionsBuilder<SqliteDb>().UseSqlite("Data Source=design.db").Options);
}

/// <summary>The design-time factory for generating PostgreSQL migrations. Never connects.</summary>
internal sealed class PostgresDesignTimeFactory : IDesignTimeDbContextFactory<PostgresDb>
{
    public PostgresDb CreateDbContext(string[] args) =>
        new(new DbContextOptionsBuilder<PostgresDb>().UseNpgsql("Host=design").Options);
}
