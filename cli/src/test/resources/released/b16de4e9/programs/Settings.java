package demo;

import io.meshkit.client.ConfigValues;
import io.meshkit.client.LiveConfig;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersion;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Writes a text document, binds it to a record, and reads its history. */
public class Settings {
  private static final String NAME = "catalog.yaml";

  public record Limits(int rate, List<String> regions) {}

  static void run(MeshKitClient client) throws Exception {
    client.config().put(NAME, yaml("rate: 10\nregions: [eu, us]\n"));
    try (LiveConfig<Limits> live = client.config().watch(NAME, Limits.class)) {
      System.out.println("bound: " + live.get());
      Set<Integer> rates = ConcurrentHashMap.newKeySet();
      live.onChange(limits -> rates.add(limits.rate()));
      client.config().putAsync(NAME, yaml("rate: 20\nregions: [eu]\n")).get();
      Tour.await("the change", () -> rates.contains(20));
      System.out.println("changed: " + live.get());

      client.config().put(NAME, yaml("rate: many\n"));
      Tour.await("the problem", () -> live.problem().isPresent());
      System.out.println("after a value of the wrong type: " + live.get());
    }
    System.out.println("broken syntax: " + Tour.outcome(() -> client.config().put(NAME, yaml("rate: [1"))));

    List<ConfigVersion> history = client.config().history(NAME);
    System.out.println("versions: " + history.stream().map(ConfigVersion::getVersion).toList());
    long oldest = history.stream().mapToLong(ConfigVersion::getRevision).min().orElseThrow();
    ConfigValues first = ConfigValues.of(client.config().version(NAME, oldest));
    System.out.println("first version: " + first.get("rate").orElseThrow() + " " + first.bind(Limits.class));
    System.out.println("missing key: " + first.get("burst").isPresent());
  }

  private static ConfigText yaml(String content) {
    return ConfigText.newBuilder().setFormat(ConfigFormat.CONFIG_FORMAT_YAML).setContent(content).build();
  }
}
