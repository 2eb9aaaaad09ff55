package dev.verdigris.http.component;

import static dev.verdigris.component.config.AccessKeys.BEARER_TOKEN;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.AccessKeys;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.KeyPairKeys;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// `[api]`: the HTTP API.
public final class ApiSection implements ComponentType<ApiSettings> {
  private static final Key<List<InetSocketAddress>> BIND_ADDR =
      Key.of("api.bind_addr", Types.someOf(Types.ADDRESS))
          .withAliases("api.addr")
          .required()
          .describe("Address, or list of addresses, of the HTTP API.");
  private static final Key<String> ENDPOINT_NAME =
      Key.of("api.endpoint_name", Types.TEXT)
          .reloadable()
          .describe("Reject requests whose `x-corrosion-requested-endpoint-name` header differs.");

  private static final Key<List<String>> CORS_ORIGINS =
      Key.of("api.cors_origins", Types.listOf(ApiSection::origin))
          .orElse(List.of())
          .reloadable()
          .describe(
              "Origins of the [web pages](../operations/access.md#allow-web-pages) that may use"
                  + " the API, such as `https://app.example`.");
  private static final KeyPairKeys TLS =
      KeyPairKeys.of(
          "api.tls",
          "Certificate chain of the API, which then accepts only"
              + " [TLS](../operations/access.md#enable-tls).");
  private static final Key<Path> CA_FILE =
      Key.of("api.tls.ca_file", Types.PATH)
          .reloadable()
          .describeDefault("the JVM's CAs")
          .describe("CA with which `verdigris` commands verify the certificate.");

  private static final Pattern ORIGIN =
      Pattern.compile("[a-z][a-z0-9+.-]*://([a-z0-9._-]+|\\[[0-9a-f:]+])(:\\d{1,5})?");

  /// Returns an origin as browsers send it: in lowercase, without a path or the default port.
  private static String origin(Setting setting) throws InvalidValueException {
    String origin = Types.TEXT.read(setting).toLowerCase(Locale.ROOT).replaceFirst("/$", "");
    if (!ORIGIN.matcher(origin).matches()) {
      throw new InvalidValueException(
          setting,
          "an origin such as https://app.example or http://localhost:3000, without a path or"
              + " wildcard");
    }
    return origin.replaceFirst("^(http://.*):80$", "$1").replaceFirst("^(https://.*):443$", "$1");
  }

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
    return TLS.and(BIND_ADDR, ENDPOINT_NAME, BEARER_TOKEN, CORS_ORIGINS, CA_FILE);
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
    TLS.check(values);
    boolean isLocal =
        values.find(BIND_ADDR).orElse(List.of()).stream()
            .allMatch(address -> address.getAddress().isLoopbackAddress());
    if (!isLocal && !AccessKeys.requiresToken(values)) {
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
        values.find(BEARER_TOKEN).orElse(null),
        TLS.find(values),
        values.find(CA_FILE).orElse(null),
        Set.copyOf(values.get(CORS_ORIGINS)));
  }
}
