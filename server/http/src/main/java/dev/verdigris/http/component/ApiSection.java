package dev.verdigris.http.component;

import static dev.verdigris.component.config.AccessKeys.BEARER_TOKEN;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.AccessKeys;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.net.InetSocketAddress;
import java.util.List;

/// `[api]`: the HTTP API.
public final class ApiSection implements ComponentType<ApiSettings> {
  private static final Key<List<InetSocketAddress>> BIND_ADDR =
      Key.of("api.bind_addr", Types.someOf(Types.ADDRESS)).withAliases("api.addr").required();
  private static final Key<String> ENDPOINT_NAME =
      Key.of("api.endpoint_name", Types.TEXT).reloadable();

  @Override
  public Class<ApiSettings> type() {
    return ApiSettings.class;
  }

  @Override
  public Component<ApiSettings> create(ComponentContext context, ApiSettings config) {
    return new HttpComponent(context, config);
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(BIND_ADDR, ENDPOINT_NAME, BEARER_TOKEN);
  }

  /// Rejects a misspelled token key, which would leave the API unauthenticated.
  @Override
  public void check(Values values) {
    for (Setting unknown : values.misspellings(BEARER_TOKEN, "api.authorization", "api.authz")) {
      values.reject(
          unknown,
          unknown.name()
              + " ("
              + unknown.origin()
              + ") is not a known key, so the API would be unauthenticated: write "
              + BEARER_TOKEN.path());
    }
    boolean isLocal =
        values.find(BIND_ADDR).orElse(List.of()).stream()
            .allMatch(address -> address.getAddress().isLoopbackAddress());
    if (!isLocal
        && !values.isSet(BEARER_TOKEN)
        && !AccessKeys.anyUserHas(AccessKeys.TOKENS, values)) {
      values.warn(
          "any client that can reach "
              + BIND_ADDR.path()
              + " ("
              + values.origin(BIND_ADDR)
              + ") can read and write all data, because no token is configured: create one with"
              + " `verdigris access token`, or listen on 127.0.0.1 only");
    }
  }

  @Override
  public ApiSettings read(Values values) {
    return new ApiSettings(
        values.get(BIND_ADDR),
        values.find(ENDPOINT_NAME).orElse(null),
        values.find(BEARER_TOKEN).orElse(null));
  }
}
