// A wide-area network between TUN devices, for kernels without netem. It reads one command a line
// from standard input, and responds to each with a line:
//
//   host DEVICE IPV4 SITE                         creates a device
//   link FROM TO DELAY_MS LOSS MBIT BUFFER_MS     sets one direction between two sites
//   received IPV4                                 prints the bytes that other hosts have delivered there
//
// Site 0 is that of the test. It reaches all others without delay, and its packets are not counted.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { SITES_MAX = 8, HOSTS_MAX = 64, IP_HEADER_BYTES = 20, DESTINATION_OFFSET = 16, READS_MAX = 256 };

typedef struct Packet {
    struct Packet *next;
    double due_ms;
    int from, to, length;
    char bytes[];
} Packet;

typedef struct {
    double delay_ms, loss, mbit, buffer_ms, busy_until_ms;
    Packet *first, *last;
} Link;

typedef struct {
    in_addr_t address;
    int site;
    long received_bytes;
} Host;

static Link links[SITES_MAX][SITES_MAX];

// Index 0 is standard input, and has no host.
static struct pollfd files[1 + HOSTS_MAX];
static Host hosts[1 + HOSTS_MAX];
static int file_count = 1;

static double now_ms(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

// Returns 0 if no host has the address.
static int find_host(in_addr_t address) {
    int index = file_count - 1;
    while (index > 0 && hosts[index].address != address) index--;
    return index;
}

static void add_host(const char *device, const char *address, int site) {
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strcpy(request.ifr_name, device);
    int file = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (file_count > HOSTS_MAX || ioctl(file, TUNSETIFF, &request) != 0) {
        perror("cannot create a TUN device");
        exit(1);
    }
    files[file_count] = (struct pollfd){.fd = file, .events = POLLIN};
    hosts[file_count++] = (Host){.address = inet_addr(address), .site = site};
}

static void run_command(void) {
    char line[200], device[IFNAMSIZ], address[INET_ADDRSTRLEN];
    int from, to;
    double delay_ms, loss, mbit, buffer_ms;
    if (fgets(line, sizeof line, stdin) == NULL) exit(0);
    if (sscanf(line, "host %15s %15s %d", device, address, &to) == 3) {
        add_host(device, address, to);
        puts("ok");
    } else if (sscanf(line, "link %d %d %lf %lf %lf %lf", &from, &to, &delay_ms, &loss, &mbit, &buffer_ms) == 6) {
        Link *link = &links[from][to];
        link->delay_ms = delay_ms;
        link->loss = loss;
        link->mbit = mbit;
        link->buffer_ms = buffer_ms;
        puts("ok");
    } else if (sscanf(line, "received %15s", address) == 1) {
        printf("%ld\n", hosts[find_host(inet_addr(address))].received_bytes);
    } else {
        exit(1);
    }
    fflush(stdout);
}

static void enqueue(int from, int to, const char *bytes, int length) {
    Link *link = &links[hosts[from].site][hosts[to].site];
    double now = now_ms();
    double start = link->busy_until_ms > now ? link->busy_until_ms : now;
    if (drand48() < link->loss || (link->mbit > 0 && start - now > link->buffer_ms)) return;
    link->busy_until_ms = link->mbit > 0 ? start + length * 8 / (link->mbit * 1e3) : now;
    Packet *packet = malloc(sizeof *packet + length);
    *packet = (Packet){.due_ms = link->busy_until_ms + link->delay_ms, .from = from, .to = to, .length = length};
    memcpy(packet->bytes, bytes, length);
    *(link->first ? &link->last->next : &link->first) = packet;
    link->last = packet;
}

static void receive(int from) {
    static char bytes[65536];
    for (int reads = 0; reads < READS_MAX; reads++) {
        int length = read(files[from].fd, bytes, sizeof bytes);
        if (length < IP_HEADER_BYTES) return;
        in_addr_t destination;
        memcpy(&destination, bytes + DESTINATION_OFFSET, sizeof destination);
        int to = bytes[0] >> 4 == 4 ? find_host(destination) : 0;
        if (to > 0) enqueue(from, to, bytes, length);
    }
}

// Delivers the packets that are due, and returns the time until the next one.
static double deliver(Link *link, double now) {
    while (link->first && link->first->due_ms <= now) {
        Packet *packet = link->first;
        if (write(files[packet->to].fd, packet->bytes, packet->length) > 0 && hosts[packet->from].site != 0) {
            hosts[packet->to].received_bytes += packet->length;
        }
        link->first = packet->next;
        free(packet);
    }
    return link->first ? link->first->due_ms - now : 999;
}

int main(void) {
    files[0] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    for (;;) {
        double now = now_ms(), wait_ms = 999;
        for (int from = 0; from < SITES_MAX; from++) {
            for (int to = 0; to < SITES_MAX; to++) {
                double next_ms = deliver(&links[from][to], now);
                wait_ms = next_ms < wait_ms ? next_ms : wait_ms;
            }
        }
        ppoll(files, file_count, &(struct timespec){.tv_nsec = wait_ms * 1e6}, NULL);
        if (files[0].revents) run_command();
        for (int index = 1; index < file_count; index++) {
            if (files[index].revents & POLLIN) {
                receive(index);
            } else if (files[index].revents) {
                files[index].fd = -1;  // Its namespace is gone.
            }
        }
    }
}
