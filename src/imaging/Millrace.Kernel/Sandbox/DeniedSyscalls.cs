namespace Millrace.Kernel.Sandbox;

/// <summary>
/// The system calls that are blocked after warm-up. Decoding needs only memory, threads, a clock and the two open
/// descriptors, so neither the JIT build nor the Native AOT build depends on these calls.
/// </summary>
internal static class DeniedSyscalls
{
    /// <summary>
    /// The clone3 system call. It is made to fail with ENOSYS so that the C library falls back to clone, whose flags
    /// the seccomp filter can inspect.
    /// </summary>
    public const string Clone3 = "clone3";

    /// <summary>System calls that are blocked regardless of their arguments.</summary>
    public static string[] Always { get; } =
    [
        // File system
        "open", "openat", "creat", "open_by_handle_at", "name_to_handle_at", "memfd_create",
        "rename", "renameat", "renameat2", "unlink", "unlinkat", "link", "linkat", "symlink", "symlinkat",
        "mkdir", "mkdirat", "rmdir", "mknod", "mknodat", "truncate",
        "chmod", "fchmod", "fchmodat", "chown", "fchown", "lchown", "fchownat", "setxattr", "lsetxattr", "fsetxattr",
        "utime", "utimes", "utimensat", "futimesat", "readlink", "readlinkat",
        "inotify_init", "inotify_init1", "fanotify_init",
        // Network
        "socket", "socketpair", "connect", "bind", "listen", "accept", "accept4", "setsockopt",
        // Processes and privileges
        "execve", "execveat", "fork", "vfork", "ptrace", "process_vm_readv", "process_vm_writev", "kcmp",
        "tkill", "rt_sigqueueinfo", "rt_tgsigqueueinfo", "setpriority", "ioprio_set", "migrate_pages", "move_pages",
        "setuid", "setgid", "setreuid", "setregid", "setresuid", "setresgid", "setgroups", "setfsuid", "setfsgid",
        "capset", "setsid", "setpgid", "personality",
        // System administration
        "mount", "umount2", "pivot_root", "chroot", "chdir", "fchdir", "setns", "unshare", "bpf",
        "perf_event_open", "userfaultfd",
        "init_module", "finit_module", "delete_module", "kexec_load", "kexec_file_load", "reboot", "swapon", "swapoff",
        "add_key", "request_key", "keyctl", "acct", "quotactl", "syslog", "iopl", "ioperm", "vhangup",
        "settimeofday", "clock_settime", "clock_adjtime", "adjtimex", "sethostname", "setdomainname",
        // Shared memory and message queues
        "shmget", "shmat", "msgget", "semget", "mq_open", "mq_unlink",
    ];

    /// <summary>
    /// Blocked system calls that older libseccomp versions do not know by name. Their numbers are the same on all
    /// architectures.
    /// </summary>
    public static (string Name, int Number)[] Newer { get; } =
    [
        ("io_uring_setup", 425), ("io_uring_enter", 426), ("io_uring_register", 427),
        ("open_tree", 428), ("move_mount", 429), ("fsopen", 430), ("fsconfig", 431), ("fsmount", 432), ("fspick", 433),
        ("pidfd_open", 434), (Clone3, 435), ("openat2", 437), ("pidfd_getfd", 438),
        ("process_madvise", 440), ("mount_setattr", 442), ("quotactl_fd", 443), ("memfd_secret", 447),
        ("process_mrelease", 448), ("fchmodat2", 452), ("setxattrat", 463), ("open_tree_attr", 467),
        ("pidfd_send_signal", 424),
    ];

    /// <summary>
    /// System calls that are allowed only if they target the calling process. If <c>SelfIsZero</c> is true, the target
    /// argument must be 0. Otherwise, 0 means the process group, so the argument must be the caller's process ID.
    /// </summary>
    public static (string Name, uint Argument, bool SelfIsZero)[] OnOtherProcesses { get; } =
    [
        ("kill", 0, false), ("tgkill", 0, false),
        ("prlimit64", 0, true), ("sched_setscheduler", 0, true), ("sched_setparam", 0, true),
        ("sched_setattr", 0, true), ("sched_setaffinity", 0, true),
    ];
}
