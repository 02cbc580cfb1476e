package io.omnirelay.cli.doctor;

import java.util.Locale;

/** What is looked at, and why it matters. The names are for programs, and stay. */
public enum Check {
    MAJORITY("Without a majority of the members, nothing can be changed or read."),
    MEMBER("The more members are down, the fewer others may fail."),
    VOTE("A member without a vote does not help when others fail."),
    LAG("A member that is behind answers late and cannot take over."),
    VERSION("Members of several versions work together only as long as an upgrade takes."),
    REPLICATION("Only a region that follows the primary can take over from it."),
    RESTORE("Until a restore has finished, the registry refuses all other calls."),
    ACCESS("Somebody must be able to administer the registry."),
    CLOCK("Certificates, tokens and the times in the audit history go by the members' clocks."),
    CLOCK_SYNC("A clock that nobody corrects drifts away from the others."),
    CERTIFICATE("After its end, clients and members refuse whoever shows it."),
    AUTHORITY("After its end, everything that it has signed is refused."),
    DISK_ROOM("A member whose disk is full takes no changes."),
    DISK_FILES("Without free inodes, no file can be made, however much room there is."),
    DISK_SPEED("Each change waits until a majority has it on disk."),
    FILE_SYSTEM("What was acknowledged must survive a loss of power."),
    MEMORY("A node that runs out of memory is ended, by itself or by the system."),
    SWAP("Memory that must come back from disk makes a node pause; long pauses cost the leadership."),
    OPEN_FILES("Each connection and each table takes an open file."),
    PORTS("A node cannot start while another program has its ports."),
    UDP("Without UDP there is no HTTP/3; clients fall back to HTTP/2, each after a wait."),
    SETTINGS("A node starts only with a valid configuration, and some values are dangerous.");

    private final String why;

    Check(String why) {
        this.why = why;
    }

    public String why() {
        return why;
    }

    /** As programs and people see it: {@code disk-room}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Finding well(String subject, String found) {
        return new Finding(this, subject, Finding.Result.WELL, found, "", "");
    }

    /** @param help what to do, as text; a command or setting that goes with it is added by {@link Finding#with} */
    public Finding warning(String subject, String found, String help) {
        return new Finding(this, subject, Finding.Result.WARNING, found, help, "");
    }

    /** @param reason why it could not be checked, in one line */
    public Finding unknown(String subject, String reason) {
        return new Finding(this, subject, Finding.Result.UNKNOWN, reason, "", "");
    }
}
