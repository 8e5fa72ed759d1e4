import com.netflix.appinfo.*;
import com.netflix.loadbalancer.ConfigurationBasedServerList;
import com.netflix.loadbalancer.Server;
import com.netflix.niws.loadbalancer.DiscoveryEnabledServer;
import com.netflix.netty.common.accesslog.AccessLogPublisher;
import com.netflix.netty.common.metrics.EventLoopGroupMetrics;
import com.netflix.netty.common.status.ServerStatusManager;
import com.netflix.spectator.api.*;
import com.netflix.zuul.*;
import com.netflix.zuul.context.ZuulSessionContextDecorator;
import com.netflix.zuul.filters.endpoint.ProxyEndpoint;
import com.netflix.zuul.filters.http.*;
import com.netflix.zuul.message.http.*;
import com.netflix.zuul.netty.server.*;
import com.netflix.zuul.origins.BasicNettyOriginManager;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.util.*;

public class Main extends BaseServerStartup {
  public static class Route extends HttpInboundSyncFilter {
    public int filterOrder() {
      return 0;
    }

    public boolean shouldFilter(HttpRequestMessage request) {
      return true;
    }

    public HttpRequestMessage apply(HttpRequestMessage request) {
      request.getContext().setEndpoint(ProxyEndpoint.class.getCanonicalName());
      request.getContext().setRouteVIP("backends");
      return request;
    }
  }

  // Zuul needs a filter in each direction.
  public static class Pass extends HttpOutboundSyncFilter {
    public int filterOrder() {
      return 0;
    }

    public boolean shouldFilter(HttpResponseMessage response) {
      return false;
    }

    public HttpResponseMessage apply(HttpResponseMessage response) {
      return response;
    }
  }

  // Zuul takes only servers of Eureka's class.
  public static class Backends extends ConfigurationBasedServerList {
    public List<Server> getUpdatedListOfServers() {
      return super.getUpdatedListOfServers().stream().<Server>map(server -> new DiscoveryEnabledServer(
          InstanceInfo.Builder.newBuilder().setAppName("backends").setHostName(server.getHost()).setPort(server.getPort())
              .setIPAddr(new InetSocketAddress(server.getHost(), 0).getAddress().getHostAddress()).build(), false)).toList();
    }
  }

  Main(Registry registry, ApplicationInfoManager instance) {
    super(new ServerStatusManager(instance), new StaticFilterLoader(new DefaultFilterFactory(), Set.of(Route.class, Pass.class)),
        new ZuulSessionContextDecorator(new BasicNettyOriginManager(registry)), (filter, status) -> {}, new BasicRequestCompleteHandler(),
        registry, new DirectMemoryMonitor(registry), new EventLoopGroupMetrics(registry), new DefaultEventLoopConfig(), null, instance,
        new AccessLogPublisher("access", (channel, request) -> ""));
  }

  protected Map<NamedSocketAddress, ChannelInitializer<?>> chooseAddrsAndChannels(ChannelGroup channels) {
    return Map.of(new NamedSocketAddress("http", new InetSocketAddress(${servicePort})),
        new ZuulServerChannelInitializer("http", defaultChannelConfig("http"), defaultChannelDependencies("http"), channels));
  }

  public static void main(String[] arguments) throws Exception {
    var instance = InstanceInfo.Builder.newBuilder().setAppName("zuul").build();
    var main = new Main(new NoopRegistry(), new ApplicationInfoManager(new MyDataCenterInstanceConfig(), instance));
    main.init();
    main.server().start();
    main.server().awaitTermination();
  }
}
