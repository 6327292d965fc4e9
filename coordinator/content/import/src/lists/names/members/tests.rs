use super::{Centre, read};
use crate::lists::one_roster::tests::{ORGS, one_roster};

/// Returns a line for each person, and then for each error.
fn lines(bytes: impl AsRef<[u8]>) -> Vec<String> {
    let centre = Centre {
        today: "2026-12-21",
        districts: &["Mumbai", "Pune"],
    };
    let sheets = match read(bytes.as_ref(), centre) {
        Ok(list) => list.sheets,
        Err(errors) => return vec![errors.to_string()],
    };
    let people = sheets.iter().flat_map(|sheet| &sheet.rows).map(|row| {
        let own = [&row.id, &row.name, &row.district, &row.trainer, &row.batch];
        let cells = own.into_iter().chain(&row.others).map(String::as_str);
        cells.collect::<Vec<_>>().join("|")
    });
    let errors = sheets.iter().flat_map(|sheet| &sheet.errors.errors);
    people
        .chain(errors.map(|one| format!("{} {}", one.line, one.column)))
        .collect()
}

#[test]
fn a_list_is_read_as_offices_head_it() {
    for (text, expected) in [
        (
            "प्रशिक्षण यादी\nअ.क्र.,शालार्थ आयडी,शिक्षकाचे नाव,जिल्हा,प्रशिक्षकाचे नाव,तुकडी,शाळा\n१,S१,आशा पाटील,पुणे,तारा,अ,जि.प.\n\n,,गटशिक्षणाधिकारी",
            "S1|आशा पाटील|पुणे|तारा|अ|जि.प.",
        ),
        (
            "Roll No\tPRN\tSurname\tFirst name\tDiv\tBatch\tMentor\tMentor Mobile\tPassword\n7\t0042\tPatil\tAsha\tA\tA1\tNA\t+91 98\tsecret",
            "0042|Patil Asha|||A1|7|+91 98",
        ),
        (
            "Roll No;Trainee Name;Group;Master Trainer\n7;Asha;B;Tara\n8;Ravi;-do-;same",
            "7|Asha||Tara|B 8|Ravi||Tara|B",
        ),
        (
            "ID,Name,School\n1,Asha,Grand Road\n,Ravi,Grand Road\nTotal,,2\nTotal,2,",
            "1|Asha||||Grand Road 3 ID",
        ),
        (
            "ID,Name\n01-Feb,Asha\n2,????\n3,Patil, Uma\n4,Om\n5,Ila",
            "3|Patil||| 4|Om||| 5|Ila||| 4  2 ID 3 Name",
        ),
        (
            "Seat No,Roll,Name,Class Teacher,जिला\nB1,7,Asha,Tara,Pune",
            "7|Asha|Pune|Tara||B1",
        ),
    ] {
        assert_eq!(lines(text).join(" "), expected);
    }
    assert!(lines("Sr No,Name\n1,Asha")[0].contains("a column `ID`"));
    assert!(lines("Asha\nRavi")[0].contains("header line"));
}

#[test]
fn one_roster_gives_enrolled_students_or_else_teachers() {
    let users = "sourcedId,enabledUser,orgSourcedIds,role,username,givenName,familyName,identifier,password\n\
        t1,true,o3,teacher,tara,Tara,Naik,T1,secret\nt2,true,o3,teacher,uday,Uday,Rao,,secret\n\
        s1,true,o3,student,asha,Asha,Patil,S1,secret\ns2,false,o3,student,om,Om,Rao,S2,secret\n";
    let classes = "sourcedId,title,classType\nc1,Physics,scheduled\nc2,9 A,homeroom\nc3,8 A,homeroom\n";
    let enrolments = "sourcedId,classSourcedId,userSourcedId,role,primary,endDate\ne1,c1,s1,student,,\ne2,c2,s1,student,,\n\
        e3,c3,s1,student,,2026-04-30\ne4,c2,t2,teacher,false,\ne5,c2,t1,teacher,true,\n";
    let files = [
        ("users.csv", users),
        ("orgs.csv", ORGS),
        ("classes.csv", classes),
        ("enrollments.csv", enrolments),
    ];
    assert_eq!(
        lines(one_roster(&files)),
        ["S1|Asha Patil|PUNE|Tara Naik|9 A|Zilla Parishad School 12"]
    );
    assert_eq!(
        lines(one_roster(&files[..2]))[1],
        "uday|Uday Rao|PUNE|||Zilla Parishad School 12"
    );
    assert_eq!(lines(users), ["T1|Tara Naik|||", "uday|Uday Rao|||"]);
}
