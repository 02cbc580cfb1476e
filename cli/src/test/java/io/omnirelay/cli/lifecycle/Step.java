package io.omnirelay.cli.lifecycle;

import java.util.Set;

/** Something that happens to a quorum. A step first does what it depends on, so any order of steps is valid. */
enum Step {
    WRITE(Kind.DATA, 3),
    SAVE(Kind.BACKUP, 5),
    /** The second backup finds nothing new. */
    SAVE_TWICE(Kind.BACKUP, 1),
    SAVE_FULL(Kind.BACKUP, 1),
    SAVE_AND_PRUNE(Kind.BACKUP, 2),
    DAMAGE_FILE(Kind.DATA, 1),
    DELETE_FILE(Kind.DATA, 1),
    COPY_FOLDER(Kind.DATA, 1),
    RESTORE_NEWEST(Kind.DATA, 3),
    RESTORE_REVISION(Kind.DATA, 2),
    INTERRUPT_AND_REPEAT(Kind.DATA, 1),
    TAKE_COLD_COPY(Kind.DATA, 2),
    ROLL_BACK(Kind.DATA, 2),

    /** Creates a new, empty quorum. */
    REBUILD(Kind.DISASTER, 3),
    RECOVER_FROM_SURVIVOR(Kind.DISASTER, 7),
    /** The survivor's new files are unpacked over its former ones. */
    RECOVER_OVER_SURVIVOR(Kind.DISASTER, 3),
    /** With three members, one is first started with its former files. */
    RECOVER_WITH_FORMER_MEMBER(Kind.DISASTER, 1),
    RECOVER_FROM_BACKUP(Kind.DISASTER, 12),
    /** From the backups and the files that are kept off site, at new addresses. */
    RECOVER_AT_NEW_SITE(Kind.DISASTER, 4),
    /** Tries the keys from before a rotation first. */
    RECOVER_WITH_STALE_KEYS(Kind.DISASTER, 2),

    ROTATE_CLIENT_CA(Kind.CHANGE, 4),
    ROTATE_WORKLOAD_CA(Kind.CHANGE, 4),
    ROTATE_MEMBER_CA(Kind.CHANGE, 3),
    ROTATE_RAFT_CA(Kind.CHANGE, 3),
    /** Leaves a rotation at its first pause. The next rotation finishes it. */
    BEGIN_ROTATION(Kind.CHANGE, 2),
    RENEW_ADMIN(Kind.CHANGE, 1),
    RENEW_WORKLOAD(Kind.CHANGE, 3),
    /** Revokes the token, and issues another. */
    REPLACE_TOKEN(Kind.CHANGE, 2),
    /** Revokes the workload's certificates, and lets another join. */
    REPLACE_WORKLOAD(Kind.CHANGE, 2),
    /** Adds a member, or removes one of three. */
    RESIZE(Kind.CHANGE, 1),
    REPLACE_MEMBER(Kind.CHANGE, 2),
    /** Waits until the running clients learn of the new member, and asks the doctor. It is too slow to be drawn. */
    REPLACE_MEMBER_SLOWLY(Kind.CHANGE, 0),
    /** Restarts a member, without its data if there are three. */
    LOSE_DISK(Kind.CHANGE, 1),
    /** Stops the repair of one of three members at any of its steps. */
    INTERRUPT_REPAIR(Kind.CHANGE, 2),
    REPAIR_ON_FULL_DISK(Kind.CHANGE, 1),
    PASS_TIME(Kind.CHANGE, 3),
    /** As {@link #PASS_TIME}, but the nodes see a jump, which the administrator confirms. */
    JUMP_CLOCKS(Kind.CHANGE, 1),
    /** The nodes' clocks are wrong until a repair, a recovery, or a step that issues certificates. */
    RUN_AHEAD(Kind.CHANGE, 4),
    REPAIR_CLOCK(Kind.CHANGE, 1),

    PROMOTE_REGION(Kind.REGION, 3),
    /** The primary has issued fencing tokens that the follower has not seen. It rejoins afterwards. */
    FORCE_REGION(Kind.REGION, 2),
    /** Recovers the follower with {@code --rejoin}. */
    RECOVER_FOLLOWER(Kind.REGION, 2),
    /** As {@link #RECOVER_FOLLOWER}, but the primary is down at first, and the follower restarts while it waits. */
    RECOVER_FOLLOWER_INTERRUPTED(Kind.REGION, 1),
    /** Recovers the primary with {@code --rejoin}, and only then promotes the follower. */
    RECOVER_PRIMARY(Kind.REGION, 2),
    /** Recovers the follower with {@code --leave-replication}, takes a lock there, and adds it again. */
    RECOVER_INDEPENDENT(Kind.REGION, 2);

    enum Kind {
        DATA,
        BACKUP,
        DISASTER,
        /** Of credentials, members or clocks. */
        CHANGE,
        /** Needs a second region. */
        REGION
    }

    private final Kind kind;
    private final int weight;

    Step(Kind kind, int weight) {
        this.kind = kind;
        this.weight = weight;
    }

    Kind kind() {
        return kind;
    }

    /** How often it is drawn, compared with the other steps of its kind. */
    int weight() {
        return weight;
    }

    /** Before any other step, the second region is taken out. */
    boolean worksWithRegions() {
        return kind == Kind.REGION
                || kind == Kind.BACKUP
                || Set.of(WRITE, RESTORE_NEWEST, RESTORE_REVISION, RENEW_WORKLOAD, REPLACE_TOKEN, REPLACE_WORKLOAD)
                        .contains(this);
    }

    boolean needsThreeMembers() {
        return this == RECOVER_WITH_FORMER_MEMBER || this == INTERRUPT_REPAIR || this == REPAIR_ON_FULL_DISK;
    }

    boolean movesSystemClock() {
        return this == PASS_TIME || this == JUMP_CLOCKS;
    }
}
