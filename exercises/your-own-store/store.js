// An empty store to start from. To run it by hand: PORT=7070 node store.js
const http = require("http");

/**
 * Reads a request, and throws an error if it can't. It must change nothing.
 * @param {http.IncomingMessage} req
 * @param {Buffer} value the body of a PUT
 */
function parse(req, value) {
  const [path] = (req.url ?? "").split("?"); // req.url is /kv/seats
  return { method: req.method, path: decodeURIComponent(path), value }; // throws for /kv/100%
}

http.createServer((req, res) => {
  /** @type {Buffer[]} */
  const chunks = [];
  req.on("data", (chunk) => chunks.push(chunk)).on("end", () => {
    let request;
    try {
      request = parse(req, Buffer.concat(chunks));
    } catch { // an uncaught error would end the store
      res.writeHead(400).end();
      return;
    }
    if (request.method === "GET") {
      res.writeHead(404).end();
    } else {
      res.writeHead(501).end(); // not written yet
    }
  });
}).listen(Number(process.env.PORT), "127.0.0.1");
