package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.Binding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TokenRenewalTest extends GrantedCredentials {
    @Test
    void grant_makesOnlyTheTokensOfApplicationsRenewable() {
        List<String> renewable =
                List.of("--as service --role a", "--as worker --namespace n", "--as reader --config c");
        List<String> fixed = List.of("--as ci", "--as operator", "--as reader", "--as service --role a --for 30d");
        int number = 0;
        for (List<String> jobs : List.of(renewable, fixed)) {
            for (String options : jobs) {
                String name = "team-" + number++;
                boolean renews = renewable.contains(options);

                assertThat(grant(name, options).out()).contains(renews ? "is renewable for" : "is not renewable");
                assertThat(token(name).hasRenewalPeriod()).as(options).isEqualTo(renews);
                assertThat(bindings(name)).isNotEmpty().allMatch(binding -> binding.hasExpiresAt() != renews);
            }
        }
    }

    @Test
    void makeRenewable_keepsTheTokenAndTheBindingsOfItsGrant() {
        grant("old", "--as service --role old --for 30d");
        admin.ok("mesh access bindings create --id extra --principal old --role mesh.read --expires-at 2d".split(" "));
        assertThat(as("old").ok("mesh", "whoami")).contains("expires at").containsPattern("renewable +false");
        assertThat(as("old").run("mesh", "access", "tokens", "renew").err()).contains("is not renewable");

        Cli.Result result = admin.run(
                "mesh", "access", "tokens", "make-renewable", token("old").getId());

        assertThat(result.err()).contains("binding extra still expires");
        assertThat(bindings("old"))
                .filteredOn(Binding::hasExpiresAt)
                .extracting(Binding::getId)
                .containsExactly("extra");
        assertThat(as("old").ok("mesh", "whoami")).containsPattern("renewable +true");
        as("old").ok("mesh", "access", "tokens", "renew");
    }

    @Test
    void syncOnce_renewsATokenThatIsDue() throws Exception {
        Path source = Files.writeString(state.resolve("cron.txt"), "hello");
        admin.ok("mesh", "config", "put", "cron", "-f", source.toString());
        grant("cron", "--as reader --config cron --for 1h");

        assertRenews("cron", "mesh", "config", "sync", "cron", "--once", "--out", "" + state.resolve("cron.out"));
    }

    @Test
    void backupSave_renewsATokenThatIsDue() {
        grant("backup", "--as reader --for 1h");

        assertRenews("backup", "mesh", "backup", "save", "--without-tokens", "" + state.resolve("hourly.backup"));
    }

    @Test
    void shortJobUnderALock_renewsATokenThatIsDue() {
        grant("job", "--lock job --for 1h");

        assertRenews("job", "mesh", "lock", "job", "--", "true");
    }

    @Test
    void grant_byATeam_saysThatItNeedsAnAdministrator() {
        grant("cart", "--as service --role cart");

        Cli.Result result = as("cart")
                .run(
                        "mesh",
                        "access",
                        "grant",
                        "other",
                        "--as",
                        "service",
                        "--role",
                        "cart",
                        "--context-out",
                        "" + state.resolve("other"));

        assertThat(result.exitCode()).isEqualTo(ErrorCode.FORBIDDEN.exitCode());
        assertThat(result.err()).contains("an administrator").doesNotContain("Upgrade");
    }

    private void assertRenews(String principal, String... command) {
        // With this period, the hour that is left makes the renewal due.
        admin.ok("mesh", "access", "tokens", "make-renewable", token(principal).getId(), "--ttl", "30d");

        as(principal).ok(command);

        assertThat(Instant.ofEpochSecond(token(principal).getExpiresAt().getSeconds()))
                .isAfter(Instant.now().plus(Duration.ofDays(29)));
    }

    @Test
    void client_warnsOfAFixedToken_andRenewsItOnceItIsRenewable() {
        grant("shop", "--as service --role shop --for 1h");
        admin.ok("mesh access bindings create --id b --principal shop --role mesh.read --expires-at 10m".split(" "));
        List<String> warnings = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void credentialExpiring(String warning) {
                warnings.add(warning);
            }
        };
        try (MeshKitClient client = ClientContext.load(state.resolve("shop")).toBuilder()
                .observer(observer)
                .build()) {
            client.credential().checkNow();
            Await.until(() -> !warnings.isEmpty());
            assertThat(warnings).singleElement().asString().contains("The binding b of shop expires at");

            admin.ok("mesh", "access", "bindings", "delete", "b", "--yes");
            // With this period, the hour that is left makes the renewal due.
            admin.ok("mesh", "access", "tokens", "make-renewable", token("shop").getId(), "--ttl", "30d");
            client.credential().checkNow();

            Await.until(() -> client.credential().status().orElseThrow().warning() == null);
            assertThat(client.credential().status().orElseThrow().expiresAt())
                    .isAfter(Instant.now().plus(Duration.ofDays(29)));
            assertThat(client.ping(Duration.ofSeconds(30))).isNotNull();
        }
    }
}
