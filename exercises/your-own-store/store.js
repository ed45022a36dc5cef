// An empty store to start from. To run it by hand: PORT=7070 node store.js
const http = require("http");

http.createServer((req, res) => {
  const chunks = [];
  req.on("data", (chunk) => chunks.push(chunk)).on("end", () => {
    const value = Buffer.concat(chunks); // the body of a PUT
    if (req.method === "GET") { // req.url is /kv/seats
      res.writeHead(404).end();
    } else {
      res.writeHead(501).end(); // not written yet
    }
  });
}).listen(process.env.PORT, "127.0.0.1");
