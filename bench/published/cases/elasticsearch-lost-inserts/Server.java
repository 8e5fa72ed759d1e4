import org.elasticsearch.common.settings.ImmutableSettings;
import org.elasticsearch.node.NodeBuilder;

/** One of three nodes that each have a copy of one shard. A master needs a majority, and a silent node is given up within 3 s. */
public class Server {
  public static void main(String[] arguments) throws Exception {
    var settings = ImmutableSettings.settingsBuilder()
        .put("path.home", "/data")
        .put("http.port", 8080)
        .put("index.number_of_shards", 1)
        .put("index.number_of_replicas", 2)
        .put("index.store.type", "niofs")
        .put("discovery.zen.minimum_master_nodes", 2)
        .put("discovery.zen.ping.multicast.enabled", false)
        .put("discovery.zen.ping.unicast.hosts", "n1,n2,n3")
        .put("discovery.zen.ping_timeout", "1s")
        .put("discovery.zen.fd.ping_timeout", "1s")
        .put("discovery.zen.fd.ping_retries", 2);
    NodeBuilder.nodeBuilder().settings(settings).node();
    Thread.currentThread().join();
  }
}
