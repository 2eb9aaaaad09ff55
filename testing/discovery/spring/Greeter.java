package greeter;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/// An application that registers itself, and reports what it has read from Consul's API.
@SpringBootApplication
@RestController
public class Greeter {
  private final DiscoveryClient discovery;
  private final Environment environment;

  Greeter(DiscoveryClient discovery, Environment environment) {
    this.discovery = discovery;
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Greeter.class, arguments);
  }

  @GetMapping("/greeting")
  String greeting() {
    return environment.getProperty("greeting", "");
  }

  @GetMapping("/db")
  String databases() {
    return discovery.getInstances("db").stream()
        .map(instance -> instance.getHost() + ":" + instance.getPort())
        .toList()
        .toString();
  }
}
