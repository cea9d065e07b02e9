# Runs the tests of Redis against a gateway. They are not part of this repository:
#
#   git clone --depth 1 --branch 7.0.15 https://github.com/redis/redis && cd redis
#   bft up --detach && bft gateway --redis 6380 &
#   tclsh <this file> 6380                        # or name some of the files: ... 6380 unit/expire unit/multi
#
# A test that fails counts only if it uses nothing but the commands in docs/clusters/clients.md.

lassign $argv gateway_port
set units [lrange $argv 1 end]
if {$units eq {}} {
    set units {
        unit/protocol unit/keyspace unit/scan unit/type/string unit/type/incr unit/expire unit/multi unit/quit unit/other
        unit/info-command unit/introspection unit/introspection-2 unit/pause
    }
}

# These tests use only our commands, but need something that docs/clusters/clients.md excludes.
set limits {
    {Very big payload} "a value has at most 65,000 bytes"
    {CONFIG GET hidden configs} "only Redis has this setting"
    {CONFIG GET multiple args} "only Redis has these settings"
    {COMMAND GETKEYSANDFLAGS} "asks about LMOVE and SORT"
    {COMMAND LIST FILTERBY PATTERN} "asks about CONFIG REWRITE"
    {Test both active and passive expires are skipped} "counts the keys that Redis itself has removed"
}

proc text_of {path} {
    set file [open $path]
    set text [read $file]
    close $file
    return $text
}

# The commands in the table of docs/clusters/clients.md. Of CONFIG, there is only GET. Scripts work only for locks, and CLIENT TRACKING needs
# publish/subscribe.
set listed {}
foreach line [split [text_of [file join [file dirname [file normalize [info script]]] .. .. docs/clusters/clients.md]] \n] {
    if {[regexp {^\| (?:strings|numbers|keys|deadlines|transactions|connection) \|} $line]} {
        foreach name [regexp -all -inline {[A-Z]{3,}} $line] {lappend listed [string tolower $name]}
    }
}
lappend listed {config get} {config resetstat}

# The first part of this file defines the procedures that the tests use. The rest would start servers.
set helper [text_of tests/test_helper.tcl]
eval [string range $helper 0 [expr {[string first "# parse arguments" $helper] - 1}]]
set ::external 1
set ::singledb 1
set ::ignoreencoding 1
set ::ignoredigest 1
set ::durable 1
set ::port $gateway_port
set ::denytags {needs:debug needs:repl needs:save needs:config-maxmemory large-memory}
set ::test_server_fd none

# Notes which commands a test sends. COMMAND GETKEYS and COMMAND INFO also name the commands that they ask about.
set ::sent {}
rename ::redis::__dispatch__raw__ ::redis::dispatch
proc ::redis::__dispatch__raw__ {id method argv} {
    set words [string tolower [concat [list $method] [lrange $argv 0 1]]]
    lassign $words name first second
    if {[info command ::redis::__method__$method] eq {} && $name ne {debug}} {
        lappend ::sent [expr {$name eq {config} || "$name $first" eq {client tracking} ? "$name $first" : $name}]
        if {$name eq {command} && ([string match get* $first] || $first eq {info})} {lappend ::sent $second}
    }
    ::redis::dispatch $id $method $argv
}

# The suite reports the result of each test with this procedure.
array set ::count {passed 0 failed 0 skipped 0}
proc report {result text} {
    incr ::count($result)
    if {$result ne {passed}} {puts "$result: $text"}
    flush stdout
}
proc send_data_packet {fd status data {elapsed 0}} {
    set title [lindex [split $data \n] 0]
    if {$status eq {ok}} {
        report passed $title
    } elseif {$status eq {err}} {
        set others [lsort -unique [lmap name $::sent {expr {$name in $::listed ? [continue] : $name}}]]
        set limit {}
        foreach {pattern reason} $::limits {if {[string match $pattern* $title]} {set limit $reason}}
        if {$others ne {}} {
            report skipped "$title: uses [join $others {, }]"
        } elseif {$limit ne {}} {
            report skipped "$title: $limit"
        } else {
            report failed $data
        }
        # The test might have left a transaction open.
        catch reconnect
    }
    if {$status ne {testing}} {set ::sent {}}
}

proc run_external_server_test {code overrides} {
    set client [redis $::host $::port]
    lappend ::servers [dict create host $::host port $::port client $client config [dict create port $::port]]
    $client flushall
    if {[catch {uplevel 2 $code} message]} {
        set others [lsort -unique [lmap name $::sent {expr {$name in $::listed ? [continue] : $name}}]]
        report [expr {$others eq {} ? {failed} : {skipped}}] "the rest of $::curfile: $message"
    }
    catch {[dict get [lindex $::servers end] client] close}
    set ::servers [lrange $::servers 0 end-1]
}

foreach unit $units {execute_test_file $unit}
puts "$::count(passed) passed, $::count(failed) failed, $::count(skipped) skipped"
exit [expr {$::count(failed) > 0 || $::count(passed) == 0}]
