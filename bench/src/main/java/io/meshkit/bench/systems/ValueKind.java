package io.meshkit.bench.systems;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;

/** The contents of a benchmark's values, which decide how much a system can gain from compression. */
public enum ValueKind implements Labeled {
    /** Random lower-case letters. */
    RANDOM,
    /** JSON that describes service instances, with the same field names but varied hosts, ids and numbers. */
    TEXT;

    private static final int RANDOM_POOL_SIZE = 64;
    /** Larger than a page of a list, so that a compressor does not gain from repeated values. */
    private static final int TEXT_POOL_BYTES = 8 << 20;

    private static final int TEXT_POOL_SIZE_MAX = 8192;
    private static final List<String> SERVICES =
            List.of("cart", "checkout", "search", "billing", "mail", "inventory", "accounts", "media", "shipping");
    private static final List<String> COMPONENTS = List.of("api", "worker", "cache", "gateway", "indexer");
    private static final List<String> ZONES =
            List.of("eu-west-1a", "eu-west-1b", "eu-north-1a", "us-east-2a", "us-east-2c", "ap-south-1b");

    /** Returns ASCII strings of exactly this length, which are the same in every run. */
    List<String> pool(int valueBytes) {
        SplittableRandom random = new SplittableRandom(1);
        int size = this == RANDOM ? RANDOM_POOL_SIZE : Math.min(TEXT_POOL_SIZE_MAX, TEXT_POOL_BYTES / valueBytes);
        return Stream.generate(() -> generate(random, valueBytes)).limit(size).toList();
    }

    private String generate(SplittableRandom random, int valueBytes) {
        StringBuilder text = new StringBuilder(valueBytes);
        while (text.length() < valueBytes) {
            switch (this) {
                case RANDOM -> text.append((char) ('a' + random.nextInt(26)));
                case TEXT -> text.append(instanceJson(random));
            }
        }
        return text.substring(0, valueBytes);
    }

    private static String instanceJson(SplittableRandom random) {
        String service = pick(SERVICES, random) + "-" + pick(COMPONENTS, random);
        String zone = pick(ZONES, random);
        return String.format(
                Locale.ROOT,
                "{\"id\":\"%s\",\"service\":\"%s\",\"host\":\"%s-%08x.%s.example.com\",\"address\":\"10.%d.%d.%d\","
                        + "\"port\":%d,\"zone\":\"%s\",\"version\":\"%d.%d.%d\",\"commit\":\"%08x\",\"weight\":%d,"
                        + "\"canary\":%b,\"startedAt\":\"%s\"},",
                new UUID(random.nextLong(), random.nextLong()),
                service,
                service,
                random.nextInt(),
                zone,
                random.nextInt(16),
                random.nextInt(256),
                random.nextInt(1, 255),
                random.nextInt(8000, 9000),
                zone,
                random.nextInt(1, 5),
                random.nextInt(30),
                random.nextInt(10),
                random.nextInt(),
                random.nextInt(1, 101),
                random.nextInt(10) == 0,
                Instant.ofEpochSecond(1_750_000_000L + random.nextInt(5_000_000)));
    }

    private static String pick(List<String> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
