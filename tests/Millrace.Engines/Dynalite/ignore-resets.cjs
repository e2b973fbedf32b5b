// dynalite exits if a client disconnects while sending a request, which happens whenever a test request times out.
process.on('uncaughtException', error => {
  if (error.code !== 'ECONNRESET') throw error;
});
