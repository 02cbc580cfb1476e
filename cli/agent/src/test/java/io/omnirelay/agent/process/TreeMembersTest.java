package io.omnirelay.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.agent.process.ProcessTable.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class TreeMembersTest {
    private static final int OUR_SESSION = 5;
    private static final Entry SHELL = process(OUR_SESSION, 1, OUR_SESSION, OUR_SESSION, 1);
    private static final Entry FIRST = process(10, 9, 10, OUR_SESSION, 100);

    private final TreeMembers members = new TreeMembers(FIRST);

    @Test
    void update_followsParentsGroupsAndSessions_inAnyOrder() {
        Entry inOtherSession = process(12, 10, 12, 12, 101);
        Entry orphanOfThatSession = process(7, 1, 6, 12, 102);
        Entry orphanOfTheGroup = process(11, 1, 10, OUR_SESSION, 101);

        members.update(List.of(SHELL, orphanOfThatSession, orphanOfTheGroup, inOtherSession, FIRST));

        assertThat(members.current())
                .containsExactlyInAnyOrder(FIRST, inOtherSession, orphanOfThatSession, orphanOfTheGroup);
        assertThat(members.signalTargets()).containsExactlyInAnyOrder(-10, -12, 7);
    }

    @Test
    void update_keepsTheGroupOfALeaderThatHasExited() {
        members.update(List.of(SHELL, process(11, 1, 10, OUR_SESSION, 101)));
        members.update(List.of(SHELL, process(13, 1, 10, OUR_SESSION, 102)));

        assertThat(members.current()).extracting(Entry::pid).containsExactly(13);
    }

    @Test
    void update_ignoresAStrangerWithAReusedId_andItsChildren() {
        members.update(List.of(SHELL, process(10, 1, 10, 10, 900), process(11, 10, 10, 10, 901)));

        assertThat(members.signalTargets()).isEmpty();
    }

    private static Entry process(int pid, int parent, int group, int session, long start) {
        return new Entry(pid, parent, group, session, start, false);
    }
}
