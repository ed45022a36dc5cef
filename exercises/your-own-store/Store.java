// An empty store to start from. To run it by hand: PORT=7070 sh start.sh
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

class Store {
    public static void main(String[] args) throws Exception {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise each value takes 40 ms
        int port = Integer.parseInt(System.getenv("PORT"));
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        // The server itself answers 400 to a request that it cannot read, such as GET /kv/100%.
        server.createContext("/", exchange -> { // getRequestURI() is /kv/seats
            byte[] value = exchange.getRequestBody().readAllBytes(); // the body of a PUT
            boolean get = exchange.getRequestMethod().equals("GET");
            exchange.sendResponseHeaders(get ? 404 : 501, -1); // -1 means no body
            exchange.close();
        });
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }
}
