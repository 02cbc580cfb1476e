package io.omnirelay.cli;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Says which commands of a group its help lists first, and in which order. */
final class EverydayCommands {
    /** The verbs that the kinds of record share. They come first in every group. */
    private static final List<String> VERBS =
            List.of("list", "get", "create", "put", "update", "delete", "watch", "history");

    /** The other everyday commands, by the name of their group. */
    private static final Map<String, String> OTHERS = Map.of(
            "omnirelay", "quorum mesh login logout context console doctor top",
            "quorum", "up status logs down restart members",
            "mesh",
                    "peers services run config shards lock leaders clusters access whoami audit events apply diff"
                            + " export import backup",
            "peers", "label cordon uncordon drain resume",
            "services", "resolve status",
            "config", "edit patch diff rollback sync",
            "shards", "assign rebalance",
            "rebalance", "status plan approve",
            "access", "grant show end can-i whoami",
            "backup", "save restore verify");

    private EverydayCommands() {}

    /** Returns the names in help order. The group need not have all of them. */
    static List<String> of(String group) {
        return Stream.concat(
                        VERBS.stream(), Stream.of(OTHERS.getOrDefault(group, "").split(" ")))
                .toList();
    }
}
