using Microsoft.AspNetCore.Builder;
using Millrace.Client.AspNetCore;

var options = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
var app = WebApplication.CreateBuilder(options).Build();

app.UseMillrace(app.Configuration["Millrace:BaseUrl"]);
app.UseDefaultFiles();
app.UseStaticFiles();

await app.RunAsync();
