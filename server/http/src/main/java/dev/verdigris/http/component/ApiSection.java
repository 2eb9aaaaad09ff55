package dev.verdigris.http.component;

import java.net.InetSocketAddress;
import java.util.List;

/// `[api]`: the HTTP API.
final class ApiSection implements Section<Config.Api> {
  private static final Key<List<InetSocketAddress>> BIND_ADDR =
      Key.of("api.bind_addr", Types.someOf(Types.ADDRESS)).or("api.addr").required();
  private static final Key<String> ENDPOINT_NAME = Key.of("api.endpoint_name", Types.TEXT).live();
  static final Key<String> BEARER_TOKEN =
      Key.of("api.authorization.bearer-token", Types.TEXT)
          .or("api.authorization.bearer", "api.authz.bearer-token", "api.authz.bearer")
          .secret()
          .live();

  @Override
  public Class<Config.Api> type() {
    return Config.Api.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(BIND_ADDR, ENDPOINT_NAME, BEARER_TOKEN);
  }

  /// A secret whose key is misspelled would leave the API open to all.
  @Override
  public void check(Values values) {
    for (Setting unknown : values.unknown()) {
      if (Keys.isIn("api.authorization", unknown.name())
          || Keys.isIn("api.authz", unknown.name())
          || Keys.meantBy(unknown.name())
              .filter(key -> key.startsWith(BEARER_TOKEN.path()))
              .isPresent()) {
        values.refuse(
            unknown,
            unknown.name()
                + " ("
                + unknown.origin()
                + ") is no key,"
                + " and the API would be open to all: write "
                + BEARER_TOKEN.path());
      }
    }
    boolean isLocal =
        values.find(BIND_ADDR).orElse(List.of()).stream()
            .allMatch(address -> address.getAddress().isLoopbackAddress());
    if (!isLocal && !values.isSet(BEARER_TOKEN) && !AccessSection.haveTokens(values)) {
      values.warn(
          "whoever reaches "
              + BIND_ADDR.path()
              + " ("
              + values.origin(BIND_ADDR)
              + ") may read and write all data, as nobody has a token: make one with"
              + " `verdigris access token`, or listen at 127.0.0.1 only");
    }
  }

  @Override
  public Config.Api read(Values values) {
    return new Config.Api(
        values.get(BIND_ADDR),
        values.find(ENDPOINT_NAME).orElse(null),
        values.find(BEARER_TOKEN).orElse(null));
  }
}
