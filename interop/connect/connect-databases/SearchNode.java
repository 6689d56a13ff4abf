import java.util.List;
import org.opensearch.Version;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.node.Node;
import org.opensearch.plugins.PluginInfo;
import org.opensearch.transport.Netty4ModulePlugin;

/** OpenSearch from its Maven jars. Arguments: a folder and a port. */
public class SearchNode extends Node {
  private static final PluginInfo NETTY = new PluginInfo("transport-netty4", "HTTP", "1", Version.CURRENT, "25",
      Netty4ModulePlugin.class.getName(), null, List.of(), false);

  SearchNode(Settings settings) {
    super(new Environment(settings, null), List.of(NETTY), true);
  }

  public static void main(String[] args) throws Exception {
    new SearchNode(Settings.builder()
        .put("path.home", args[0])
        .put("node.name", "search")
        .put("discovery.type", "single-node")
        .put("network.host", "127.0.0.1")
        .put("http.port", args[1])
        .put("transport.port", 0)
        .put("cluster.routing.allocation.disk.threshold_enabled", false)
        .build()).start();
    Thread.currentThread().join();
  }
}
