// A stand-in for the kernel that sleeps instead of converting. It speaks the protocol in KernelFrames.cs and needs so
// little memory that one machine can run thousands of copies. A source that ends with a `struct order` sets the sleep.
// Every finished conversion is appended to the file BUSY_LOG, which is defined on the compiler's command line.
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { MAGIC = 0x334B524D, BODY_BYTES_MAX = 1 << 20, RESULT_BYTES = 20000 };

struct request { uint32_t magic, text_bytes; uint64_t sequence; uint32_t source_bytes, watermark_bytes, unused[2]; };

struct reply {
    uint32_t magic, failure;
    uint64_t sequence;
    uint32_t text_bytes, image_bytes, format, width, height, frames;
    uint8_t has_source, source_format, is_progressive, unused;
    uint32_t source_width, source_height, source_frames, source_scans, is_damaged;
    char body[RESULT_BYTES];
};

struct order { int64_t serial; int32_t sleep_ms, magic; };

struct busy { int64_t serial, start_ns, end_ns; };

static char body[BODY_BYTES_MAX];
static struct reply reply = { .magic = MAGIC };

static int64_t now_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000LL + now.tv_nsec;
}

// The worker closes the socket to end a kernel, so a short read is a normal exit.
static void receive(void *target, size_t bytes) {
    if (recv(STDIN_FILENO, target, bytes, MSG_WAITALL) != (ssize_t)bytes) exit(0);
}

static void send_reply(void) {
    size_t bytes = sizeof reply - RESULT_BYTES + reply.text_bytes + reply.image_bytes;
    if (send(STDIN_FILENO, &reply, bytes, 0) != (ssize_t)bytes) exit(1);
}

// By default, a worker accepts only kernels that have a seccomp filter. This program decodes nothing, so its filter
// allows every system call.
static void install_filter(void) {
    struct sock_filter allow = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
    struct sock_fprog filter = { 1, &allow };
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter)) exit(1);
}

static void convert(int log) {
    struct request request;
    struct order order;
    receive(&request, sizeof request);
    size_t bytes = (size_t)request.text_bytes + request.source_bytes;
    if (request.magic != MAGIC || request.watermark_bytes || request.source_bytes < sizeof order || bytes > sizeof body)
        exit(1);
    receive(body, bytes);
    memcpy(&order, body + bytes - sizeof order, sizeof order);
    // An edge's readiness check sends an image of its own.
    if (order.magic != MAGIC) order = (struct order){ 0 };

    // Sleep on the socket, so that the process exits as soon as its worker does.
    struct busy busy = { order.serial, now_ns(), 0 };
    struct pollfd worker = { STDIN_FILENO, POLLIN, 0 };
    if (poll(&worker, 1, order.sleep_ms) > 0) exit(0);
    busy.end_ns = now_ns();
    if (write(log, &busy, sizeof busy) != sizeof busy) exit(1);

    // The result starts with the serial number, so that the client can verify that the result is its own.
    reply.sequence = request.sequence;
    memcpy(reply.body, &order.serial, sizeof order.serial);
    send_reply();
}

int main(void) {
    int log = open(BUSY_LOG, O_WRONLY | O_APPEND);
    if (log < 0) return 1;
    install_filter();
    reply.text_bytes = strlen(strcpy(reply.body, "stand-in"));
    send_reply();
    reply = (struct reply){
        .magic = MAGIC, .image_bytes = RESULT_BYTES, .width = 300, .height = 236, .frames = 1,
        .has_source = 1, .source_width = 1365, .source_height = 1074, .source_frames = 1, .source_scans = 1,
    };
    for (;;) convert(log);
}
