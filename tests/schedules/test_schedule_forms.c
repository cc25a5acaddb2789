/* test_schedule_forms.c - textbook spellings, tables and capital names give the schedule that the standard notation
 * gives. Ambiguous input gives a warning or a mistake. */
#include "sim/schedules/notation/schedule.h"

#include <string.h>

#include "sim/core/base/text/text.h"
#include "tests/support/harness.h"

struct example {
    const char *text, *expected;
};

/* Spells the steps from their fields. A predicate gets a question mark. */
static void spell(const struct schedule *schedule, struct text *out) {
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        text_add(out, "%s%c%d", i > 0 ? " " : "", "brwusqidpfcalvL"[step->kind], (int)schedule->txns[step->txn]);
        for (uint32_t k = 0; k < step->row_count; k++) {
            text_add(out, "(%s)", schedule->rows[schedule->row_list[step->first_row + k]].name);
        }
        if (step->predicate != SCHEDULE_NONE) {
            text_add(out, "(%s?)", schedule->predicates[step->predicate].name);
        }
        if (step->value.row != SCHEDULE_NONE) {
            text_add(out, "=%s", schedule->rows[step->value.row].name);
        }
    }
}

/* Compares with the first mistake, or with the schedules and the first warning. A final `*` matches any rest. */
static void expect(const char *text, const char *expected) {
    struct schedule_book book = {0};
    struct text out = {0};
    schedule_parse(&book, SCHEDULE_ARGUMENT, text, strlen(text), NULL);
    for (size_t i = 0; i < book.count && book.mistake_count == 0; i++) {
        text_add(&out, "%s", i > 0 ? " / " : "");
        spell(&book.schedules[i], &out);
    }
    if (book.mistake_count > 0) {
        text_add(&out, "%u:%u: %s", book.mistakes[0].line, book.mistakes[0].column, book.mistakes[0].sentence);
    } else if (book.warnings.count > 0) {
        text_add(&out, " ! %s", book.warnings.items[0].sentence);
    }
    size_t length = strlen(expected);
    if (strncmp(text_string(&out), expected, expected[length - 1] == '*' ? length - 1 : length + 1) != 0) {
        fail_msg("%s\ngives    %s\nexpected %s", text, text_string(&out), expected);
    }
    text_free(&out);
    schedule_book_free(&book);
}

static void expect_all(const struct example *examples) {
    for (; examples->text != NULL; examples++) {
        expect(examples->text, examples->expected);
    }
}

static const char *const forms[] = {
    "R1(A);W2(A);C1;A2;",
    "r1[A] w2[A] c1 a2",
    "r01(A), w2 (A), c1, a2.",
    "```\nr1(A) w2(A) c1 a2\n```",
    "r1(A)w2(A)c1a2",
    "    T1\tT2\n    R(A)\n    \tW(A)\n    Commit\n    \tAbort",
    "(a) r 1 (A); w 2 (A); c 1; a 2",
    "a. r1(A)\nb. w2(A)\nc. c1\nd. a2",
    "“r1[A] w2[A=-40] c1 a2”",
    "$r_{1}(A)\\, w_2(A)\\; c_1 \\quad a_2$",
    "sep=;\r\nExercise 1 (10 points);\r\n;\r\nT1;T2\r\nR(A);\r\n;W(A)\r\nCommit;\r\n;Abort",
    "T1:R(A), T2:W(A), T1:Commit T2:Abort",
    "T1 read(A) T2 write(A) T1 commit T2 rollback",
    "r_1(A) w_{2}(A) c_1 a_2",
    "S₁: r₁(A) → w₂(A) -> c₁ a₂",
    "H = <read1(A), write2(A), commit1, abort2>",
    "Schedule 3: r1A w2A Commit T1 Abort T2",
    "S1:\nread(T1, A) W_T2(A) commit(T1) abort(T2)",
    "\ufeff# first\r\nr1(A)\u00a0w2(A) \t\r\n c1 a2 \r\n",
    "r1(A)\n\nw2(A); # second\nc1\nAbort T2\n",
    "r1(A)\rw2(A)\rc1\ra2",
    "1. T1: read A\n2. T2: write A\n3. T1: commit\n4. T2: abort",
    "T1\tT2\nR(A)\t\n\tW(A)\nCommit\n\tAbort\n",
    "Time,T2,T1,A\r\nt1,,R(A),100\r\nt2,\"W(A,5)\",,5\r\n,,,\r\nt3,,C,5\r\nt4,A,,100\r\n",
    "Transaction 1;Transaction 2\nread_item(A);\n;write_item(A)\ncommit;\n;rollback",
    "| **T₁** | **T₂** |\n|---|:-:|\n| `r1(A)` | |\n| - | W(A) |\n| Com. | |\n| | Abort |",
    "Step   T1        T2\n1    read(A)\n2              write(A)\n3    commit\n4              abort",
    "No\tT1\tT2\n1\tR(A)\n2\t\tW(A)\n3\tEnd\n4\t\tAbort",
    "r1 (A);\nw2 (A);\ne1;\ne2;\na2;",
    ("// Test 1\nR( T1 , A ); W(T2,A,101) // two in a line\n\nEnd (T1)\ndump(A); dump( 3 )\nabort(T2)\ndump()\n"
     "=== output of dump\nA: 101 at all sites"),
    "\\[ S = r_1(A)\\; w_2(A) \\to \\text{commit}_1,\\ \\mathrm{a}_{2} \\]",
    "\\begin{align*} % first\nS_a &= r_1(A)~w_2(A) \\\\[2pt]\n&\\quad c_1\\, a_2 \\label{s}\n\\end{align*}",
    "$$\n\\begin{array}{lcl}\nH_1 & : & \\langle r_1[A], w_2[A], c_1, a_2 \\rangle\n\\end{array}\n$$",
    "$S_1$: r$_1$(A) w$_2$(A) c$_1$ a$_2$",
    "Exercise 2\ntime -->\nT1: R(A)       C\nT2:       W(A)    Abort",
    "T1 | R(A)         Commit\nT2 |       W(A)           Abort",
    "T2  -    W(A) - A\nT1  R(A) -    C -",
    "t1\tt2\tt3\tt4\nT1\tR(A)\t\tC\nA\t1\t2\t2\t1\nT2\t\tW(A)\t\tA",
    "time|1|2\nT1|R(A)|\nT2||W(A)\n\ntime|3|4\nT1|C|\nT2||A",
    "Time|T1|T2|T3|T4\nT1|R(A)||C|\nT2||W(A)||A",
    "Time|T1|T2\nT1|R(A)|\nT2||W(A)\nT3|C|\nT4||A",
    "T1: R(A)\nT2:        W(A)\nT1: C\nT2:        A",
    "T1,R(A)\nT2,W(A)\nT1,C\nT2,A",
    "t T1       T2\n1 R(A)\n2          W(A)\n3 commit\n4          abort",
    "T1|T2|Notes\nR(A)||T1 reads A\n|W(A)|conflicts with R(A)\nC\n|A",
};

static void every_form_gives_the_same_schedule(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        expect(forms[i], "r1(A) w2(A) c1 a2");
    }
}

static void a_truncated_form_gives_steps_or_a_mistake(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        for (size_t size = 0; size < strlen(forms[i]); size++) {
            struct schedule_book book = {0};
            schedule_parse(&book, "text", forms[i], size, NULL);
            assert_true(book.mistake_count > 0 || (book.count > 0 && book.schedules[0].step_count > 0));
            schedule_book_free(&book);
        }
    }
}

static void capital_names_are_rows_except_in_four_cases(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"w1(A) i2(Bal,$A) r1(A,BAL) d1(P)", "w1(A) i2(Bal)=A r1(A)(BAL) d1(P)"},
        {"P: v>1\nw1(P,@B) w2(A)", "w1(P?)=B w2(A)"},
        {"T1: v>1\nw1(T1) w2(A)", "w1(T1?) w2(A)"},
        {"w1(P) w2(A) q3(P)", "w1(P?) w2(A) q3(P?)"},
        {"w1(P) w2(A) s3(P):1", "w1(P?) w2(A) s3(P?)"},
        {"d1(P) w2(x)", "d1(P?) w2(x) ! P was read as a predicate*"},
        {"init x=1\nd1(P)", "d1(P?) ! P was read as a predicate*"},
        {"INIT A=1 x=2\nr1(A) w2(x)", "r1(A) w2(x)"},
        {"q1(A) w2(A)", "q1(A?) w2(A?) ! the predicate A matches no row*"},
        {"w2(x) r1[P]", "1:7: r1(P) is ambiguous*"},
        {"q1(P) i1(P,5)", "1:7: i1(P,5) needs a row*"},
        {"q1(P) w1(x,@P)", "1:7: w1(x,@P) needs a row*"},
        {"init P=1\nq1(P)", "2:1: P is both a predicate and a row*"},
        {0},
    };
    expect_all(examples);
}

static void lines_with_several_steps_stay_separate(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"r1(x) c1\nw1(x) c1", "r1(x) c1 / w1(x) c1"},
        {"r1(x) r2(x)\nw2(x) c2", "r1(x) r2(x) / w2(x) c2 ! the lines were judged separately, although T2*"},
        {"r1(x)\nw1(x) c1", "r1(x) / w1(x) c1 ! the lines were judged separately*"},
        {"r1(x)\nw2(x) c2\nw1(x) c1", "r1(x) / w2(x) c2 / w1(x) c1 ! the lines were judged separately, although T1*"},
        {"r1(x)\nc3\nS2: w2(x) c2\nw1(x) c1", "r1(x) / c3 / w2(x) c2 / w1(x) c1"},
        {"S1: r1(x) r2(x)\nS2: w1(x) c1", "r1(x) r2(x) / w1(x) c1"},
        {"S1:\nr1(x)\nc1\nS2:\nw1(x)\nc1", "r1(x) c1 / w1(x) c1"},
        {"T1: R(A) W(A)\nT2: R(A) W(A)", "2:1: each line lists the steps of one transaction*"},
        {0},
    };
    expect_all(examples);
}

static void doubtful_steps_are_named(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"r1(x) u1(x)", "r1(x) u1(x) ! u1(x) was read as SELECT ... FOR UPDATE*"},
        {"r1(x) u1(x) w1(x)", "r1(x) u1(x) w1(x)"},
        {"r1(x) xl1(x)", "r1(x) L1(x)"},
        {"r1xw1x", "1:3: expected `(' after r1"},
        {"w1(x,+1)", "1:6: a value is missing before `+'. In double quotes*"},
        {"i1(x,)", "1:6: a value is missing before `)'*"},
        {"w1(x,,if=1)", "1:6: a value is missing before `,'*"},
        {"r1(x) w1(x,-1)", "r1(x) w1(x) ! w1(x,-1) writes a constant*"},
        {"w1(x,-1)", "w1(x)"},
        {"w1(x,0,5)", "1:8: a value has a comma*"},
        {"r1[x=50]w1[x=10]", "r1(x) w1(x) ! the values in the reads were ignored*"},
        {"r1(x0) w2(x2) w1(x1)", "r1(x0) w2(x2) w1(x1) ! x0 and x2 were read as different rows*"},
        {"w1(x1) w1(x2)", "w1(x1) w1(x2)"},
        {"inti A=1\nT1|T2\nR(A)|W(A)", "1:1: `inti' is neither*"},
        {"r3(A)\nT1|T2\nR(A)|\n|W(A)", "r3(A) / r1(A) w2(A)"},
        {"T1\tT2\nR(A)\n        W(A)\nW(A)\n\tR(B)", "3:9: this cell is indented with blanks*"},
        {"T1,T2,T 3\nread A,,\n,,write A\n,read A,", "3:3: this cell is not in the column*"},
        {"Time|T1|T2\n1|R(A)|\nTime|T1|T2\n2||W(A)", "r1(A) w2(A)"},
        {"Time|T1|T2\n1|R(A)|\n2||W(A)\nTime|T1|T2\n1||R(A)\n2|W(A)|", "r1(A) w2(A) / r2(A) w1(A)"},
        {"T1|T2\nR(A)|\n|W(A)\nT1|T2\nW(A)|\n|C", "4:1: the titles are repeated*"},
        {"T1|T2\nR(A)|\n|W(A)\nS2:\nT1|T2\nW(A)|\n|C", "r1(A) w2(A) / w1(A) c2"},
        {"T1|T2\nC|\n|C\nT1|T2\nW(A)|\n|C", "c1 c2 / w1(A) c2"},
        {"T1    T2\nR(A)\n      R(A)\n            W(A)", "4:13: the steps near the title T2 form two columns*"},
        {"r1(A)         w1(A)\n       w2(A)", "1:1: these lines look like a table without titles*"},
        {"r1(A)  w1(A)\n              w2(A)  c2", "r1(A) w1(A) w2(A) c2"},
        {"T1|T2\nR(A)|W(A)", "r1(A) w2(A) ! several transactions*"},
        {"T1|T2\nR(A)|\nA := A - N|\n|W(A)", "r1(A) w2(A) ! assignments*"},
        {"T1|T2\nR(A)|\n|w1(A)", "3:2: this step of T1 is listed under T2"},
        {"T1\tT2\nR(A)\nW(A)", "1:1: the column of T2 has no steps*"},
        {"T1\tT2\nR(A)\n\t\tW(A)", "3:3: this cell is not in the column*"},
        {"Time,T1,T2\n#REF!,R(A),", "2:1: a cell begins with `#'*"},
        {"|Time|T(A)|T(B)|\n|-|-|-|\n|1|READ(x)||\n|2||WRITE(x)|",
         "1:7: the titles of the transactions must be T1, T2 and so on, not `T(A)' and `T(B)'*"},
        {"Alice    Bob\nR(x)\n         W(x)",
         "1:1: the titles of the transactions must be T1, T2 and so on, not `Alice' and `Bob'*"},
        {"T1,Tb,Notes\nR(x),,\n,W(x),", "1:4: the titles of the transactions must be T1, T2 and so on, not `Tb'*"},
        {"Alice, Bob\nr1(x), w2(x)", "1:1: `Alice' is n*"},
        {"Time,T1,T2\nR(A),,", "2:1: this cell is not in the column*"},
        {0},
    };
    expect_all(examples);
}

static void no_cell_is_dropped_and_no_order_is_guessed(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"time|t1|t2|t3\nAlice|R(A)||W(A)\nBob||W(A)|", "2:1: this cell is neither a time nor a transaction*"},
        {"time|1|2|3\nT1|R(A)||W(A)\nBob||W(A)|", "3:1: this line does not fit the table*"},
        {"T1|R(A)||W(A)\nT2||W(A)|\nT3,,,,W(A)", "3:1: this line does not fit the table*"},
        {"T1|R(A)|W(A)\nT2|R(A)|", "r1(A) r2(A) w1(A) ! several transactions have a step in this column*"},
        {"T1  R(A)    W(A)\nT2    R(A)", "r1(A) r2(A) w1(A) ! several*"},
        {"time|2|1\nT1|R(A)|\nT2||W(A)", "1:1: the times of this table do not rise*"},
        {"time|t1|t2\nt1||R(A)\nt2|W(A)|", "1:1: time can run down or across*"},
        {"time|1|2\nT1|R(A)|\nT2||w1(A)", "3:5: this step of T1 is listed under T2"},
        {"time|1|2|3\nT1|R(A)|#REF!|W(A)\nT2||W(A)|", "2:9: a cell begins with `#'*"},
        {"Time|T1|T2\n2|R(A)|\n1||W(A)", "3:1: this time is earlier*"},
        {"T1|T2|TC\nR(A)||\n|W(A)|\n||then W(A)", "4:3: this cell is not in the column*"},
        {"T1|T2|TC\nR(A)||\n|W(A)|\n||read Bal", "4:3: this cell is not in the column*"},
        {"T1|T2|Who\nR(A)||T3\n|W(A)|", "2:7: this cell is not in the column*"},
        {"Time|T1|T2\nT1|R(A)|\nT2||W(A)", "r1(A) w2(A)"},
        {0},
    };
    expect_all(examples);
}

static void scripts_and_formulas_are_split_into_schedules(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"begin(T1); begin(T2)\nW(T1,x1,1); W(T2,x2,2)\nend(T1)", "b1 b2 w1(x1) w2(x2) c1"},
        {"st1; st2; r1(A)", "b1 b2 r1(A)"},
        {"begin(T1)\nend(T1)\ndump()\n// Test 2\nbegin(T1)\nR(T1,x2)", "b1 c1 / b1 r1(x2)"},
        {"begin(T1)\nend(T1)\nbegin(T2)\nbegin(T1)", "4:1: T1 begins a second time*"},
        {"begin(T1) commit(T1)\nbegin(T2) commit(T2)", "b1 c1 / b2 c2"},
        {"r1(x) e1 p2(s) c1 f2(s) e2", "r1(x) p2 c1 f2 c2"},
        {"E1: r1(x) c1", "r1(x) c1"},
        {"\\[ \\begin{aligned} S_1 &: r_1(a)\\; w_2(a) \\\\ S_2 &: w_1(a)\\; c_1 \\end{aligned} \\]",
         "r1(a) w2(a) / w1(a) c1"},
        {"\\[\n  r_1(a) c_1\n\\]\n\\[\n  w_2(a) c_2\n\\]", "r1(a) c1 / w2(a) c2"},
        {"P: v%2=0 & id<3\n\\[ q_1(P) \\\\ k_1(x) \\]", "2:14: `k' is not a step*"},
        {"r_1(x) \\unknown{w_2(x)}", "1:8: `\\' is not a step*"},
        {0},
    };
    expect_all(examples);
}

static void exams_are_read_as_printed(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"time | t1 | t2\nT1 | X(A) |\nT2 | | S(A)\nLM | g | b\nTable 2: requests of T1, T2, T3", "L1(A) L2(A)"},
        {"time  t1    t2\nT1    X(A)\nT2          S(A)\nLM    g     a", "L1(A) L2(A)"},
        {"T1 | T2 | concurrency-control manager\nlock-X(B) | |\n | | grant-X(B, T1)\n | c |", "L1(B) c2"},
        {"T1|T2\nR(A)|\n|W(A)\nFig. 1.2 First\nT1|T2\n|R(A)\nW(A)|", "r1(A) w2(A) / r2(A) w1(A)"},
        {"Figure 3: r1(x) w2(x)\nr1(y) c1", "1:1: *"},
        {"Txn 1:  R(A)  (1)\nTxn 2:  W(A)  (2)\nTxn 1:  commit  (3)", "r1(A) w2(A) c1"},
        {"Txn 1: R(A) (1)\nTxn 1: W(A) (3)\nTxn 2: W(A) (2)", "3:13: this number is not higher*"},
        {"s1; s2; s1(x) s2 y", "b1 b2 s1(x) s2(y)"},
        {"time  t1     t2\nT1     R(A)\nT2    W(AB)  C", "r1(A) w2(AB) c2 ! several*"},
        {"time  t1    t2\nT1    R(A)  W(A)\nT2       R(B)", "2:13: a step overlaps two columns*"},
        {"IS1(db) lock-IX1(Table Item) SIX-Lock(T1, P1:2) r1(B4.2)", "L1(db) L1(Table Item) L1(P1:2) r1(B4.2)"},
        {"X1(A B) X2(A)", "L1(A B) L2(A) ! `A B' was read as the name of one row*"},
        {"ul1(A) r1(A)", "L1(A) r1(A) ! ul1(A) was read as an unlock*"},
        {"(a) r1(x) r2(x)\n(b) w1(x) w2(x)", "r1(x) r2(x) / w1(x) w2(x)"},
        {"r1(x y)", "1:6: expected `,' or `)'"},
        {"T1|T2|Notes|Version\nR(A)||is blocked (for now)|v1\n|W(A)|six|v2", "r1(A) w2(A)"},
        {"T1: R(A)\nT1: V\nT1: W(A,B)", "r1(A) v1 w1(A)(B)"},
        {"V1: r1(x) validate(T1) c1", "r1(x) v1 c1"},
        {"r1(x) v1 r1(y)", "1:10: r1(y) follows a validation*"},
        {"r1(x) v1 a1", "1:10: a1 follows a validation*"},
        {"T1|T2\nR(A1)|\nS := A1 + 2|\n|R(A); A := (A + 1) * 2; W(A)", "r1(A1) r2(A) w2(A)"},
        {"T1|T2\nR(A)|\nA := A mod 2|\n|W(A)", "r1(A) w2(A) ! assignments*"},
        {"tree A: B\ntree B: A\nX1(A) c1", "3:1: the `tree' lines form a cycle*"},
        {"tree A: Row 1 Row 2\nX1(Row 1) c1", "L1(Row 1) c1 ! no `tree' line names Row 1*"},
        {"tree A: B\nX1(A) w1(A) r2(B)", "L1(A) w1(A) r2(B) ! in the precedence graph*"},
        {0}};
    expect_all(examples);
}

static void foreign_input_gets_one_mistake(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"; a\n{:type :invoke, :f :txn, :value [[:r 1 nil]]}\n{:type :ok}", "Elle or Jepsen (EDN)"},
        {"#jepsen.history.Op{:index 0, :type :invoke, :process 0}", "Elle or Jepsen (EDN)"},
        {"[{\"type\":\"invoke\",\"value\":[[\"r\",1,null]]},\n{\"type\":\"ok\"}]", "Elle or Jepsen (JSON)"},
        {"// session 1\n[x:=1 y:=1] [x==1]!\n---\n[y==?]", "dbcop's text format"},
        {"[[{\"events\": [{\"Write\": {\"variable\": 0, \"version\": 1}}], \"committed\": true}]]", "dbcop (JSON)"},
        {"{\n\"name\": 1,\n\"size\": 2\n}", "this is JSON"},
        {"begin(T1)\nfail(2); fail( 3 )\nR(T1,x1)\nrecover(2)", "does not model failing sites"},
    };
    for (size_t i = 0; i < sizeof examples / sizeof examples[0]; i++) {
        struct schedule_book book = {0};
        schedule_parse(&book, "text", examples[i].text, strlen(examples[i].text), NULL);
        assert_int_equal(book.mistake_count, 1);
        assert_contains(book.mistakes[0].sentence, examples[i].expected);
        schedule_book_free(&book);
    }
    struct schedule_book book = {0};
    const char *program = "if(x) { return f(x) + g(y) * 2 - 1 / z; } else { k = 1 ? m : n; }";
    schedule_parse(&book, "text", program, strlen(program), NULL);
    assert_int_equal(book.mistake_count, 4);
    schedule_book_free(&book);
}

static void a_step_may_name_its_transaction_last(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"read(P) in T1, write(P) in T2, commit in T1, abort by transaction 2.", "r1(P) w2(P) c1 a2"},
        {"S1: read P by T1; R(Q) [T2]; lock-X(P) (T_1); commit [T2]", "r1(P) r2(Q) L1(P) c2"},
        {"1. read(P) in T1\n2. write(P) in T2", "r1(P) w2(P)"},
        {"$read(P)$ in $T_2$, write(P) in $T_{1}$", "r2(P) w1(P)"},
        {"read(P) in U", "1:1: this step names no transaction*"},
        {"T1: read(P) in T2", "1:5: this step of T2 is listed under T1"},
        {"read(P) of T1, read(P) of T2", "1:1: this step names no transaction. Write each step as in r1(A)*"},
        {0},
    };
    expect_all(examples);

    static const char misplaced[] = "read(P) T1, read(P) T2\nwrite(P) @ T1, commit: T1";
    struct schedule_book book = {0};
    schedule_parse(&book, SCHEDULE_ARGUMENT, misplaced, strlen(misplaced), NULL);
    assert_int_equal(book.mistake_count, 1);
    schedule_book_free(&book);
}

static void the_answers_of_a_table_are_skipped(void **state) {
    (void)state;
#define REQUESTS "time | t1 | t2\nT1 | X(A) |\nT2 | | S(A)\n"
    static const struct example examples[] = {
        {REQUESTS "L M | g | b", "L1(A) L2(A)"},
        {REQUESTS "L.M.: | g | w", "L1(A) L2(A)"},
        {REQUESTS "Lock Mgr. | g | b", "L1(A) L2(A)"},
        {REQUESTS "Answer | g | a", "L1(A) L2(A)"},
        {REQUESTS "Your solution: | |", "L1(A) L2(A)"},
        {"T1 | T2 | L M\nX(A) | | g\n | S(A) | b", "L1(A) L2(A)"},
        {REQUESTS "Third one | X(B) |", "4:1: this line does not fit*"},
        {0},
    };
    expect_all(examples);
}

static void the_titles_t_and_u_are_the_first_two_transactions(void **state) {
    (void)state;
    static const struct example examples[] = {
        {"T | U\nread(A) |\n | write(A)", "r1(A) w2(A) ! the titles T and U were read as T1 and T2*"},
        {"Transaction U:    Transaction T:\nread(A)\n                  write(A)", "r2(A) w1(A) ! the titles*"},
        {"t,T,U,V\n1,R(A),,\n2,,,W(A)\n3,,c,", "r1(A) w3(A) c2 ! the titles*"},
        {"T U\nc\n  a", "c1 a2 ! the titles*"},
        {"T | r(A) | | c\nU | | w(A) |", "1:1: the titles of the transactions must be T1, T2 and so on, not `T'"},
        {"T: read(A)\nU: write(A)", "1:1: the titles of the transactions must be T1, T2 and so on, not `T'"},
        {"T,T1,T2,U\n1,R(U),,5\n2,,W(U),6", "r1(U) w2(U)"},
        {"S | T\nread(A) |\n | write(A)",
         "1:1: the titles of the transactions must be T1, T2 and so on, not `S' and `T'"},
        {0},
    };
    expect_all(examples);
}

TEST_GROUP(schedule_forms, cmocka_unit_test(no_cell_is_dropped_and_no_order_is_guessed),
           cmocka_unit_test(scripts_and_formulas_are_split_into_schedules), cmocka_unit_test(exams_are_read_as_printed),
           cmocka_unit_test(foreign_input_gets_one_mistake), cmocka_unit_test(every_form_gives_the_same_schedule),
           cmocka_unit_test(a_truncated_form_gives_steps_or_a_mistake),
           cmocka_unit_test(capital_names_are_rows_except_in_four_cases),
           cmocka_unit_test(lines_with_several_steps_stay_separate), cmocka_unit_test(doubtful_steps_are_named),
           cmocka_unit_test(a_step_may_name_its_transaction_last), cmocka_unit_test(the_answers_of_a_table_are_skipped),
           cmocka_unit_test(the_titles_t_and_u_are_the_first_two_transactions))
