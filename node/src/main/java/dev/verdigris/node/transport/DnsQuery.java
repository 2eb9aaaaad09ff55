package dev.verdigris.node.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks DNS servers what the JDK cannot be asked: over UDP, or over TCP if an answer does not fit.
final class DnsQuery {
  /// For each question to the server; a name may take a few.
  static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  static final int QUERIES_MAX = 8;

  private static final int PRIORITY_AND_WEIGHT_BYTES = 4;

  /// Where a service is.
  record Place(String host, int port) {}

  private DnsQuery() {}

  /// Asks one server, and nobody and nothing else, for all A records, or all AAAA records if
  /// `family` is an IPv6 address. Blocks; nothing is kept between calls, which are minutes apart.
  ///
  /// @throws UnknownHostException if there are none, or the server does not answer
  static List<InetAddress> addresses(String host, InetSocketAddress server, InetAddress family)
      throws UnknownHostException {
    return ask(
        host,
        server,
        family instanceof Inet4Address
            ? ResolvedAddressTypes.IPV4_ONLY
            : ResolvedAddressTypes.IPV6_ONLY,
        resolver -> resolver.resolveAll(host));
  }

  /// Asks for all SRV records of `service`. Their order and weights say nothing to us, as a node
  /// asks all that it finds. Blocks.
  ///
  /// @param server null for those of the system
  /// @throws UnknownHostException if there are none, or no server answers
  static List<Place> places(String service, @Nullable InetSocketAddress server)
      throws UnknownHostException {
    List<DnsRecord> records =
        ask(
            service,
            server,
            ResolvedAddressTypes.IPV4_ONLY,
            resolver -> resolver.resolveAll(new DefaultDnsQuestion(service, DnsRecordType.SRV)));
    var places = new ArrayList<Place>();
    for (DnsRecord answer : records) {
      if (answer instanceof DnsRawRecord srv && srv.type().equals(DnsRecordType.SRV)) {
        ByteBuf content = srv.content().skipBytes(PRIORITY_AND_WEIGHT_BYTES);
        int port = content.readUnsignedShort();
        String host = DefaultDnsRecordDecoder.decodeName(content);
        places.add(new Place(host.substring(0, host.length() - 1), port)); // a final dot
      }
      ReferenceCountUtil.release(answer);
    }
    return places;
  }

  private static <T> List<T> ask(
      String name,
      @Nullable InetSocketAddress server,
      ResolvedAddressTypes types,
      Function<DnsNameResolver, Future<List<T>>> question)
      throws UnknownHostException {
    IoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (DnsNameResolver resolver =
        new DnsNameResolverBuilder(group.next())
            .datagramChannelType(NioDatagramChannel.class)
            .socketChannelType(NioSocketChannel.class)
            .nameServerProvider(
                server == null
                    ? DnsServerAddressStreamProviders.platformDefault()
                    : new SingletonDnsServerAddressStreamProvider(server))
            .hostsFileEntriesResolver((_, _) -> null)
            .resolvedAddressTypes(types)
            .searchDomains(List.of())
            .queryTimeoutMillis(QUERY_TIMEOUT.toMillis())
            .maxQueriesPerResolve(QUERIES_MAX)
            .build()) {
      Future<List<T>> answer = question.apply(resolver).awaitUninterruptibly();
      if (!answer.isSuccess()) {
        throw unknown(name, server, answer.cause());
      }
      return List.copyOf(answer.getNow());
    } finally {
      group.shutdownGracefully(0, QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private static UnknownHostException unknown(
      String name, @Nullable InetSocketAddress server, Throwable cause) {
    var unknown =
        new UnknownHostException(
            name
                + " is not known to "
                + (server == null ? "the system's resolver" : server)
                + ": "
                + cause.getMessage());
    unknown.initCause(cause);
    return unknown;
  }
}
