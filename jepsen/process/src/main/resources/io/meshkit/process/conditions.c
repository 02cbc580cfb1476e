/*
 * Runs a command, and delays its packets and its syncs. conditions.sh starts this program and routes the packets to it.
 *
 * Usage: conditions DEVICE ONE_WAY_NANOS LOSS_PERCENT MEGABITS SYNC_NANOS COMMAND...
 *
 * Each packet that is read from the TUN device is dropped, or written back after the delay. If MEGABITS is not 0, it first
 * waits for its turn on the link to or from its listening port. A seccomp filter, which all descendants inherit, suspends
 * each fsync and fdatasync until this program lets it continue. This is C, because the pauses of a JVM would show up as
 * latency.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <linux/filter.h>
#include <linux/if_tun.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define FAILED 125 /* Sandbox.java knows this exit code. */
#define NANOS_PER_SECOND 1000000000
#define PACKET_BYTES_MAX 2048
#define QUEUED_MAX 500000
#define LINKS_MAX 256
#define LINK_BUFFER_NANOS 100000000 /* A packet that would wait longer for its link is dropped, as in a router. */
#define READS_PER_TURN 32 /* A burst of new packets must not hold up those that are due. */

struct item {
    struct item *next;
    int64_t due_nanos;
    size_t size;
    char data[];
};

/* The items of a queue become due in order. The descriptor is -1 if the queue is unused. */
struct queue {
    int fd;
    int64_t delay_nanos;
    void (*release)(int fd, const struct item *item);
    struct item *first, *last;
    int length;
};

/* One direction of the traffic of a listening port. Without a limit on the bandwidth, all packets take the first link. */
struct link {
    uint64_t key;
    int64_t free_nanos;
    struct queue packets;
};

struct network {
    int fd;
    double loss_percent, megabits;
    int link_count;
    struct link links[LINKS_MAX];
};

static int64_t now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * NANOS_PER_SECOND + now.tv_nsec;
}

static void enqueue(struct queue *queue, int64_t from_nanos, const void *data, size_t size) {
    struct item *item = queue->length < QUEUED_MAX ? malloc(sizeof *item + size) : NULL;
    if (item == NULL) errx(FAILED, "cannot hold more than %d packets; lower the load or --rtt", queue->length);
    *item = (struct item){.due_nanos = from_nanos + queue->delay_nanos, .size = size};
    memcpy(item->data, data, size);
    if (queue->length++ == 0) queue->first = item;
    else queue->last->next = item;
    queue->last = item;
}

/* Releases the items that are due. Returns when the next one is due, or the given time if that is earlier. */
static int64_t release_due(struct queue *queue, int64_t wake_nanos) {
    while (queue->length > 0 && queue->first->due_nanos <= now_nanos()) {
        struct item *item = queue->first;
        queue->first = item->next;
        queue->length--;
        queue->release(queue->fd, item);
        free(item);
    }
    return queue->length > 0 && queue->first->due_nanos < wake_nanos ? queue->first->due_nanos : wake_nanos;
}

static int open_device(const char *name) {
    struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(device.ifr_name, name, IFNAMSIZ - 1);
    int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0 || ioctl(fd, TUNSETIFF, &device) < 0) err(FAILED, "cannot open the TUN device %s", name);
    return fd;
}

/* The lower of the two ports is taken for the listening one. */
static uint64_t link_key(const char *packet) {
    struct iphdr header;
    uint16_t ports[2];
    memcpy(&header, packet, sizeof header);
    memcpy(ports, packet + 4 * header.ihl, sizeof ports);
    uint64_t from_server = ntohs(ports[0]) < ntohs(ports[1]);
    return (uint64_t) (from_server ? header.saddr : header.daddr) << 32 | ports[!from_server] << 1 | from_server;
}

/* When the table is full, a link that is idle serves the new key. If there is none, the last one is shared. */
static struct link *find_link(struct network *network, uint64_t key) {
    struct link *spare = &network->links[LINKS_MAX - 1];
    for (int i = 0; i < network->link_count; i++) {
        if (network->links[i].key == key) return &network->links[i];
        if (network->links[i].packets.length == 0) spare = &network->links[i];
    }
    if (network->link_count < LINKS_MAX) spare = &network->links[network->link_count++];
    spare->key = key;
    return spare;
}

static void send_packet(struct network *network, const char *packet, size_t size) {
    struct link *link = find_link(network, network->megabits > 0 ? link_key(packet) : 0);
    int64_t now = now_nanos();
    if (link->free_nanos < now) link->free_nanos = now;
    if (link->free_nanos - now > LINK_BUFFER_NANOS) return;
    if (network->megabits > 0) link->free_nanos += size * 8000 / network->megabits;
    enqueue(&link->packets, link->free_nanos, packet, size);
}

static void receive_packets(struct network *network) {
    char packet[PACKET_BYTES_MAX] = {0};
    for (int i = 0; i < READS_PER_TURN; i++) {
        ssize_t size = read(network->fd, packet, sizeof packet);
        if (size < 0 && errno == EAGAIN) return;
        if (size < 0) err(FAILED, "cannot read a packet");
        if (drand48() * 100 >= network->loss_percent) send_packet(network, packet, size);
    }
}

static void deliver_packet(int fd, const struct item *item) {
    if (write(fd, item->data, item->size) < 0) err(FAILED, "cannot deliver a packet");
}

static int intercept_syncs(void) {
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {.len = sizeof code / sizeof code[0], .filter = code};
    /* Without SPEC_ALLOW, a filter may turn on CPU mitigations that slow the measured programs down. */
    unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
    /* As with a real disk, a signal does not interrupt the wait. Otherwise the call would restart and wait twice. */
    flags |= SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    int fd = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
    if (fd < 0) err(FAILED, "cannot intercept syncs with seccomp");
    return fd;
}

/* Here and in resume_sync, ENOENT means that the caller was killed or interrupted meanwhile. */
static void receive_sync(struct queue *syncs) {
    struct seccomp_notif call = {0};
    if (ioctl(syncs->fd, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) enqueue(syncs, now_nanos(), &call.id, sizeof call.id);
    else if (errno != ENOENT && errno != EINTR) err(FAILED, "cannot receive a sync");
}

static void resume_sync(int fd, const struct item *item) {
    struct seccomp_notif_resp response = {.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    memcpy(&response.id, item->data, sizeof response.id);
    if (ioctl(fd, SECCOMP_IOCTL_NOTIF_SEND, &response) < 0 && errno != ENOENT) err(FAILED, "cannot resume a sync");
}

/* Keeps the delays accurate on busy cores. Some containers forbid real-time scheduling even for root. */
static void raise_priority(void) {
    struct sched_param lowest = {.sched_priority = sched_get_priority_min(SCHED_FIFO)};
    if (sched_setscheduler(0, SCHED_FIFO, &lowest) == 0) return;
    if (setpriority(PRIO_PROCESS, 0, PRIO_MIN) < 0) err(FAILED, "cannot raise the scheduling priority");
    warnx("real-time scheduling is not permitted, so the delays may vary under load");
}

static void serve_until_exit(pid_t command, struct network *network, struct queue *syncs) {
    enum { PACKETS, SYNCS, EXIT, SOURCES };
    struct pollfd sources[SOURCES] = {
        [PACKETS] = {.fd = network->fd, .events = POLLIN},
        [SYNCS] = {.fd = syncs->fd, .events = POLLIN},
        [EXIT] = {.fd = syscall(SYS_pidfd_open, command, 0), .events = POLLIN},
    };
    if (sources[EXIT].fd < 0) err(FAILED, "cannot watch the command");
    while (!sources[EXIT].revents) {
        int64_t wake_nanos = release_due(syncs, now_nanos() + NANOS_PER_SECOND);
        for (int i = 0; i < network->link_count; i++) wake_nanos = release_due(&network->links[i].packets, wake_nanos);
        int64_t wait_nanos = wake_nanos - now_nanos();
        if (wait_nanos < 0) wait_nanos = 0;
        struct timespec timeout = {wait_nanos / NANOS_PER_SECOND, wait_nanos % NANOS_PER_SECOND};
        if (ppoll(sources, SOURCES, &timeout, NULL) < 0) err(FAILED, "cannot wait for packets and syncs");
        if (sources[PACKETS].revents) receive_packets(network);
        if (sources[SYNCS].revents & POLLIN) receive_sync(syncs);
    }
}

int main(int argc, char **argv) {
    enum { DEVICE = 1, ONE_WAY_NANOS, LOSS_PERCENT, MEGABITS, SYNC_NANOS, COMMAND };
    if (argc <= COMMAND) errx(FAILED, "expected DEVICE ONE_WAY_NANOS LOSS_PERCENT MEGABITS SYNC_NANOS COMMAND...");
    struct queue packets = {.fd = -1, .delay_nanos = atoll(argv[ONE_WAY_NANOS]), .release = deliver_packet};
    struct queue syncs = {.fd = -1, .delay_nanos = atoll(argv[SYNC_NANOS]), .release = resume_sync};
    if (argv[DEVICE][0] != '\0') packets.fd = open_device(argv[DEVICE]);
    struct network network = {.fd = packets.fd, .loss_percent = atof(argv[LOSS_PERCENT]), .megabits = atof(argv[MEGABITS])};
    for (int i = 0; i < LINKS_MAX; i++) network.links[i].packets = packets;
    if (syncs.delay_nanos > 0) syncs.fd = intercept_syncs();
    srand48(now_nanos());

    pid_t command = fork();
    if (command < 0) err(FAILED, "cannot fork");
    if (command == 0) {
        execvp(argv[COMMAND], argv + COMMAND);
        err(FAILED, "cannot run %s", argv[COMMAND]);
    }
    /* These signals may reach the whole process group, and the command needs its network and disk to shut down. */
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    raise_priority();
    serve_until_exit(command, &network, &syncs);

    int status;
    if (waitpid(command, &status, 0) < 0) err(FAILED, "cannot wait for the command");
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
