package io.omnirelay.cli.adapters;

import java.util.Locale;

/** Who decides the value of a record's field. {@link FieldOwners} assigns the owners. */
public enum Owner {
    /** The files that are applied. */
    FILE,
    /** A running instance of a service, or the registry's rebalancer. */
    PROCESS,
    /** A person who uses a command such as {@code peers cordon}, or an automatic failover that acts for one. */
    OPERATOR,
    /** A named set, which owns its inventory and the label on its records. */
    SET;

    /** Returns the name for options and output. */
    public String displayName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
